---
bugfixes:
  - A removed project is always released. If only some of its services had the label, it could count as missing and be created again.
