---
ringfleet:
  hosts:
    h1:
      ansible_host: 10.0.0.11
    h2:
      ansible_host: 10.0.0.12
    h3:
      ansible_host: 10.0.0.13
  vars:
    ansible_user: admin
    ansible_become: true
