---
major_changes:
  - Shared networks - reverse proxies and other containers find an application by its labels, names and fixed address, whichever host runs it. An
    application that shares a bridge network with others can now move.
bugfixes:
  - Shared networks - an application does not move to a host that has another unmanaged database of the same name as its own.
  - The command ``why`` says so if no other host can take an application.
