---
bugfixes:
  - A restore does not bring back the ``authorized_keys`` of a deleted subfolder.
  - "``rollback --to latest`` notices edited files as ``rollback`` does."
  - "``restore --into`` warns if other users can enter the folder."
