# Sourced by the launchers. They start no process that is not needed: each would be felt at every command.

# Without a locale, or with one that this machine lacks, Java reads letters beyond ASCII in arguments and file names as
# question marks.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
  C | POSIX) export LC_ALL=C.UTF-8 ;;
  *[Uu][Tt][Ff]*) [ ! -d /usr/lib/locale/C.utf8 ] || export LC_ALL=C.UTF-8 ;;
esac

# What a program starts from: its jar, which names the others, and its start-up cache. Sets JAR, CACHE and JAVA. One that is
# installed brings its own Java. In a checkout it is the JDK of the build, for which the cache was made, unless JAVA_HOME asks
# for another. Sets HEAP, too: with 32 GiB or more, a quarter of a large machine, Java could not use the cache.
swarmd_built() {
  local module=$1 start=$root/$1/target/start jars memory
  HEAP=
  [ ! -r /proc/meminfo ] || read -r _ memory _ < /proc/meminfo
  [ "${memory:-0}" -lt 125000000 ] || HEAP=-Xmx30g
  JAVA=$root/runtime/bin/java
  if [ -x "$JAVA" ]; then
    JAR=$root/$module.jar
    CACHE=$root/start/$module.aot
    return
  fi
  jars=("$root/$module/target/$module"-[0-9]*.jar)
  JAR=${jars[0]}
  CACHE=$start/$module.aot
  [ -r "$JAR" ] || swarmd_not_built "$module" || return 1
  if ! swarmd_cache_fits "$module"; then
    CACHE=$start/none
    [ ! -t 2 ] || echo "$module starts slowly without a start-up cache for this build: 'mvn -q package -DskipTests' makes one." >&2
  fi
  JAVA=
  [ ! -r "$start/java" ] || read -r JAVA < "$start/java"
  if [ ! -x "$JAVA" ] || [ "${JAVA_HOME:-${JAVA%/bin/java}}" != "${JAVA%/bin/java}" ]; then
    swarmd_find_java
  fi
}

# Whether a program of the checkout has a start-up cache that no jar is newer than. Java does not check that: with an old cache it
# would run the classes of an earlier build.
swarmd_cache_fits() {
  local cache=$root/$1/target/start/$1.aot jar
  [ -r "$cache" ] || return 1
  for jar in "$root/$1/target/$1"-[0-9]*.jar "$root/$1/target/lib"/*.jar; do
    [ ! "$jar" -nt "$cache" ] || return 1
  done
}

# Sets COLLECTOR to the flags that replace the serial garbage collector, if the user's options need another. Java rejects two
# collectors. The second argument, if any, names the collector for a heap of 3 GiB or more.
swarmd_collector() {
  local option bits heap=0
  COLLECTOR=
  for option in $1; do
    if [[ $option =~ ^-XX:[+]Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC$ ]]; then
      COLLECTOR=-XX:-UseSerialGC
      return
    elif [[ $option =~ ^(-Xmx|-XX:MaxHeapSize=)([0-9]+)([kKmMgGtT]?)$ ]]; then
      case ${BASH_REMATCH[3]} in [kK]) bits=10 ;; [mM]) bits=20 ;; [gG]) bits=30 ;; [tT]) bits=40 ;; *) bits=0 ;; esac
      heap=$((10#${BASH_REMATCH[2]} << bits))
    fi
  done
  [ -z "${2:-}" ] || [ "$heap" -lt $((3 << 30)) ] || COLLECTOR="-XX:-UseSerialGC -XX:+Use$2GC"
}

swarmd_java_version() {
  "$1" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.specification\.version = \([0-9]*\).*/\1/p'
}

# Finds a JDK 25 or newer (JAVA_HOME first, then the usual places) and names its java in JAVA.
swarmd_find_java() {
  local candidate version
  for candidate in "${JAVA_HOME:+$JAVA_HOME/bin/java}" "$(command -v java || true)" \
      /usr/lib/jvm/*25*/bin/java /usr/lib/jvm/*/bin/java /opt/*25*/bin/java ~/.sdkman/candidates/java/*/bin/java \
      ~/.jdks/*/bin/java /Library/Java/JavaVirtualMachines/*/Contents/Home/bin/java; do
    [ -n "$candidate" ] && [ -x "$candidate" ] || continue
    # The release file beside a JDK tells its version without starting it.
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$(dirname "$(dirname "$(readlink -f "$candidate")")")/release" 2>/dev/null)
    [ -n "$version" ] || version=$(swarmd_java_version "$candidate")
    if [ -n "$version" ] && [ "$version" -ge 25 ]; then
      JAVA=$candidate
      return 0
    fi
  done
  echo "swarmd needs a JDK 25 or newer and found none: install one (for example Temurin 25) or set JAVA_HOME to it." >&2
  return 1
}

swarmd_not_built() {
  echo "$1 is not built yet: run 'mvn -q package -DskipTests' in $(cd "$root" && pwd), or bin/quickstart." >&2
  return 1
}

# The jars of one module and what it needs, as a class path without an empty element.
swarmd_class_path() {
  local module=${1##*/} target=$root/$1/target jar path=
  if ! ls "$target/$module"-*.jar >/dev/null 2>&1 || [ ! -d "$target/lib" ]; then
    swarmd_not_built "$module"
    return 1
  fi
  for jar in "$target/$module"-[0-9]*.jar "$target/lib"/*.jar; do
    case $jar in *-tests.jar) continue ;; esac
    path=${path:+$path:}$jar
  done
  CLASS_PATH=$path
}
