---
# ansible-builder build -f execution-environment.yml -t ringfleet-ee:1
# The Python packages and system packages that the collection needs come from its own meta/execution-environment.yml.
version: 3
images:
  base_image:
    name: quay.io/centos/centos:stream9
dependencies:
  python_interpreter:
    package_system: python3.11
    python_path: /usr/bin/python3.11
  ansible_core:
    package_pip: ansible-core>=2.19,<2.20
  ansible_runner:
    package_pip: ansible-runner>=2.4
  galaxy: collections/requirements.yml
additional_build_files:
  - src: collections/ringfleet-core.tar.gz
    dest: collections
