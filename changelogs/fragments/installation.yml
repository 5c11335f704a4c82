---
bugfixes:
  - The controller works with cryptography 43, which Debian 13 has. The certificates of existing fleets stay the same.
  - A folder in ``ringfleet_wheels`` is read without pip. A missing wheel is reported before Java is installed on the host.
  - Every playbook first checks the controller. It names the command to run if ansible-core is older than 2.19, or if a download needs pip and there is none.
  - A server with 2 GB of memory can join. The default of ``member_min_memory_mb`` is now 1500, because the kernel reserves a part of the memory.
  - The collection can be built with ``make build`` without root, and without the packages that the tests need.
