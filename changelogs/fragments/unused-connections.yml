---
bugfixes:
  - Moves and rolling updates no longer wait ten seconds for nginx to stop. Unused connections from a reverse proxy delayed its shutdown.
  - The rules that queue connections during a move are now restored after a firewalld reload.
