---
# ansible-builder build -f execution-environment.yml -t ringfleet-ee:1
# The Python packages and system packages that the collection needs come from its own meta/execution-environment.yml.
version: 3
images:
  base_image:
    name: quay.io/centos/centos:stream10
dependencies:
  python_interpreter:
    package_system: python3.14
    python_path: /usr/bin/python3.14
  ansible_core:
    package_pip: ansible-core>=2.22,<2.23
  ansible_runner:
    package_pip: ansible-runner>=2.4
  galaxy: collections/requirements.yml
additional_build_files:
  - src: collections/ringfleet-core.tar.gz
    dest: collections
