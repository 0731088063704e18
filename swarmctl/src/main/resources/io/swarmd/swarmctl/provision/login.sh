# shellcheck shell=bash
# Reports what sudo would hide, and continues as root with the rest of standard input.
printf '\n@swarmctl %s %s\n' user "$(id -un)" ssh-address "$(echo "${SSH_CONNECTION-}" | cut -d' ' -f3)"
if [ "$(id -u)" != 0 ]; then
  sudo -n bash -c : < /dev/null || { echo 'log in as root, or as a user who may run sudo without a password'; exit 1; }
  exec sudo -n -H bash -s
fi
