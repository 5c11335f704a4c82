---
# AWX installs these when it updates the project; the image of execution-environment.yml has them already.
collections:
  # The archive of "make build". The collection is not on Galaxy, so one of its name there would be a stranger's.
  - name: collections/ringfleet-core.tar.gz
    type: file
