---
minor_changes:
  - Each problem has a stable code and a severity, in ``status``, its JSON (``problem_details``), the metric ``ringfleet_problem``, the page, notifications and the hook.
  - "``status`` shows a dead host as one problem, with its consequences below it, and without advice about its ports."
  - The first copy of data or images after a deployment is no problem until it fails or is overdue. ``status --wait`` still waits for it.
  - A host that is down is notified within a minute. What followed may come in a second message.
