---
bugfixes:
  - Notifications - a long message is cut to the 4,096 bytes that ntfy takes. It says how many lines are missing, and keeps its last line.
  - Notifications - messages and pings use the certificate authorities of the host, and the proxy in ``/etc/environment``. Errors name their cause and a remedy.
  - Notifications - a slow service, a change of the sender, a refused ``cc`` address or a delay of over an hour no longer repeats a message again and again.
  - Notifications - waiting messages keep their order. They have ``(delayed)`` in the title, and end with the present state.
