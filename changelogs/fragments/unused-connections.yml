---
bugfixes:
  - nginx behind a reverse proxy stops at once in a move or an update. It waited ten seconds for connections that the proxy had opened in advance.
  - After a reload of firewalld, connections wait during a move again, instead of being dropped and repeated.
