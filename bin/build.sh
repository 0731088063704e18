# shellcheck shell=bash
# Sourced by the scripts that build, which set pipefail.
: "${root:?}"

# Runs Maven with these arguments and says what it does: libraries that it fetches, modules that it builds. All that Maven
# says is in target/build.log.
run_maven() {
  local log=$root/target/build.log
  if ! command -v mvn > /dev/null; then
    echo "Maven 3.8 or newer is needed to build, and there is none: install it (Debian has it in the package maven)." >&2
    return 1
  fi
  mkdir -p "$root/target"
  if ! (cd "$root" && mvn --batch-mode -Dstyle.color=never "$@" 2>&1) | tee "$log" | show_progress; then
    grep -m 10 '^\[ERROR\] .' "$log" >&2 || tail -n 10 "$log" >&2
    echo "The build failed. All that Maven said is in $log" >&2
    return 1
  fi
}

# Reads Maven's output and prints a line for each step, with the seconds since the script began. Repeats a step that lasts.
show_progress() {
  local line='' piece status step='starting Maven' next modules='' shown=$SECONDS fetched=0
  while :; do
    status=0
    IFS= read -r -t 1 piece || status=$?
    # A read that times out may have taken a part of a line.
    line+=$piece
    [ $status = 0 ] || [ $status -gt 128 ] || return 0
    next=
    if [ $status = 0 ]; then
      case $line in
        'Downloaded from '* | '[INFO] Downloaded from '*)
          fetched=$((fetched + 1))
          [ $((fetched % 100)) != 1 ] || next="fetching libraries, $fetched so far" ;;
        '[INFO] Building '*' [1/'*']') ;; # the parent has nothing to build
        '[INFO] Building '*' ['*/*']')
          line=${line#'[INFO] Building '}
          modules+=" ${line%% *},"
          next="building ${line%% *} ${line##* }" ;;
        '[INFO] --- '*' (default-jar) @ '* | '[INFO] --- '*' (lay-out) @ '*)
          line=${line% ---}
          modules=${modules/" ${line##* },"/}
          [ "${line##* }" != packaging ] || next='putting a Java runtime together' ;;
        '[INFO] --- '*' (generated-code) @ proto ---') next='compiling the classes of the wire protocol' ;;
        '[INFO] Running io.swarmd.'*'.StartUpCache')
          line=${line%.*}
          next="making the start-up cache of ${line##*.}" ;;
        '[INFO] --- '*' (pack) @ '*) next='compressing the packages' ;;
      esac
      line=
    fi
    if [ -n "$next" ]; then
      step=$next
    elif [ $((SECONDS - shown)) -ge 10 ]; then
      next="still $step"
      [ -z "$modules" ] || next="still building${modules%,}"
    else
      continue
    fi
    printf '   %3d s  %s\n' "$SECONDS" "$next"
    shown=$SECONDS
  done
}
