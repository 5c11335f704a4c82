---
bugfixes:
  - After its clock had been ahead and was corrected, a host learned of changes on other hosts up to a minute late.
