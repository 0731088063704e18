# shellcheck shell=bash
# Reads what a cluster report needs, and changes nothing.

# reply_output KEY COMMAND...
reply_output() { { timeout 120 "${@:2}" 2>&1 < /dev/null || echo "exit code $?"; } | sed "s/^/@swarmctl $1 /"; echo; }

# Versions are not filtered, so errors stay out: Java prints the options in its environment there.
reply_output version sh -c 'exec 2> /dev/null; uname -srm; grep ^PRETTY_NAME= /etc/os-release | cut -d\" -f2; swarmd --version'
reply_output log journalctl --unit swarmd --lines 5000 --output cat --no-pager
reply_output check swarmd check
reply 'done'
