---
security_fixes:
  - secrets are also masked in errors that escape or cut them. A password with a character such as ``/`` in the URL of ``ringfleet_offsite`` reached the log,
    the page and notifications. Change such a password.
  - the output of a failed ``ringfleet.standby.before`` or ``ringfleet.standby.after`` stays in a file on its host.
