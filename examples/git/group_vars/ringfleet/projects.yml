---
ringfleet_projects:
  shop:
    src: apps/shop
    env: "{{ vault_shop }}"
