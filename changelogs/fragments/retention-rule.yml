---
bugfixes:
  - history - a misspelt or missing label ``ringfleet.history`` deletes no restore points, and a restore, rollback or recovery does not bring back an old rule.
    A rule ends only when you deploy another valid one. If you have shortened a rule before this version, the longer one may apply until your next change.
