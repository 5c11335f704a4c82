---
bugfixes:
  - A container could stay stopped after an aborted move, if Docker's event of its earlier start arrived late or was repeated.
