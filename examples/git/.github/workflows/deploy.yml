---
name: Deploy
"on":
  push:
    branches: [main]
concurrency: deploy
jobs:
  deploy:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - name: Install Ansible and ringfleet
        run: |
          pipx install --force ansible-core
          ansible-galaxy collection install ringfleet-core.tar.gz
      - name: Deploy
        env:
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          SSH_KNOWN_HOSTS: ${{ secrets.SSH_KNOWN_HOSTS }}
        run: |
          umask 077
          mkdir -p ~/.ssh
          printenv SSH_KEY > ~/.ssh/id_ed25519
          printenv SSH_KNOWN_HOSTS > ~/.ssh/known_hosts
          printenv VAULT_PASSWORD > ~/vault-password
          ansible-playbook -i hosts.yml ringfleet.core.deploy --diff --vault-password-file ~/vault-password
