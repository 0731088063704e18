# shellcheck shell=bash
# Starts a swarm from its backup in a restic repository. Nothing is written to the repository, not even a lock.
restore_file=/var/cache/swarmctl-restore.backup

# use_repository REPOSITORY PASSWORD ACCESS_KEY SECRET_KEY REGION
use_repository() { repository=("$@"); }

# read_repository SECONDS ARGUMENT...: restic retries an unreachable server for a quarter of an hour.
read_repository() {
  local status=0
  RESTIC_REPOSITORY=${repository[0]} RESTIC_PASSWORD=${repository[1]} AWS_ACCESS_KEY_ID=${repository[2]} \
    AWS_SECRET_ACCESS_KEY=${repository[3]} AWS_DEFAULT_REGION=${repository[4]} \
    timeout "$1" restic --no-cache --no-lock --quiet "${@:2}" > $restore_file 2> $restore_file.errors 9>&- || status=$?
  if [ $status != 0 ]; then
    echo "cannot read ${repository[0]}:"
    [ $status != 124 ] || echo "no response within $1 s"
    tail -n 6 $restore_file.errors
    rm -f $restore_file
  fi
  rm -f $restore_file.errors
  return $status
}

list_swarm_backups() {
  # Wrong keys of a bucket are retried too.
  read_repository 40 cat config || exit 1
  read_repository 120 snapshots --json --tag swarm || exit 1
  reply snapshots "{\"all\": $(tr -d '\n' < $restore_file)}"
  rm -f $restore_file
}

# restore_swarm NOTE SNAPSHOT JSON: replies as "enter" does.
restore_swarm() {
  read_repository 900 dump "$2" swarm.backup || exit 1
  enter "$1" /swarm/init "$3"
  rm -f $restore_file
}
