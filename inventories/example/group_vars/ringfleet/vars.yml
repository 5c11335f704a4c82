---
# The roles need root: connect as root, or become it.
ansible_become: true

# One secret for the whole fleet: passwords, the sealing key and certificates derive from it.
# Store it encrypted next to this file. Run this command once, in the folder of hosts.yml:
#   openssl rand -base64 48 | ansible-vault encrypt_string --stdin-name vault_ringfleet_secret >> group_vars/ringfleet/vault.yml
ringfleet_secret: "{{ vault_ringfleet_secret }}"

# For controllers without internet access: the binary archive of Cassandra 5.0, with its checksum.
# ringfleet_cassandra_archive: /srv/archives/apache-cassandra-5.0.9-bin.tar.gz
# ringfleet_cassandra_checksum: sha256:...
