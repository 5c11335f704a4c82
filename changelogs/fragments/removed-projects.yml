---
bugfixes:
  - Fixed a race that could recreate a removed project if only some of its services had the label ``ringfleet.managed``.
