package io.swarmd.model.data;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.schedule.Schedule;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a spec reveals about a database server in its container (docs/reference/orchestration/data-safety.md). Two such servers
 * must not share files: PostgreSQL's lock file holds a process ID, which means nothing in another container. Pure.
 */
public final class Database {
  private static final Set<String> POSTGRES_IMAGES =
      Set.of("postgres", "postgresql", "postgis", "timescaledb", "timescaledb-ha", "pgvector", "pgautoupgrade");
  private static final Set<String> IMAGES = Stream.concat(POSTGRES_IMAGES.stream(), Stream.of("mysql", "mysql-server", "mariadb",
      "percona", "percona-server", "mongo", "mongodb", "redis", "redis-stack", "redis-stack-server", "valkey"))
      .collect(Collectors.toUnmodifiableSet());
  /** These lock their files properly, but may convert them at an upgrade too. */
  private static final Set<String> OTHER_IMAGES = Set.of("elasticsearch", "opensearch", "clickhouse", "clickhouse-server",
      "influxdb", "cassandra", "scylla", "couchdb", "neo4j", "etcd", "cockroach", "rabbitmq", "kafka", "meilisearch", "qdrant");
  private static final Set<String> PROGRAMS =
      Set.of("postgres", "postmaster", "mysqld", "mysqld_safe", "mariadbd", "mongod", "redis-server", "valkey-server");
  private static final Set<String> DIRECTORY_FLAGS = Set.of("-D", "--datadir", "--dbpath", "--dir");
  private static final String DIRECTORY_VARIABLE = "PGDATA=";
  private static final Pattern SERVICE_NAME =
      Pattern.compile("(db|database|pg|postgres|postgresql|mysql|mariadb|mongo|mongodb|redis|valkey)[-_]?\\d*");

  /** Paths that only databases use. Directories next to them, such as a WAL archive, are often shared. */
  private static final Pattern STANDARD_DIRECTORY = Pattern.compile(
      "/(var/lib|bitnami)/(postgresql|pgsql|mysql|mariadb|mongodb|redis|valkey)(/\\d+)?(/(data|main|docker))?(/pgdata)?/?"
          + "|/home/postgres/pgdata(/data)?/?");
  private static final Pattern GENERIC_DIRECTORY = Pattern.compile("/(data|data/db|pgdata)/?");
  private static final Pattern REDIS = Pattern.compile("redis|valkey");
  private static final Pattern BEFORE_PROGRAM = Pattern.compile(";|exec|--|-[elux]*c|.*entrypoint(\\.sh)?");

  private final ServiceSpec spec;
  private final ContainerSpec container;
  private final List<String> words;
  private final boolean runsServer;
  private final boolean hasDatabaseName;

  public Database(ServiceSpec spec) {
    this.spec = spec;
    container = spec.getTask().getContainer();
    words = Stream.concat(container.getCommandList().stream(), container.getArgsList().stream())
        .flatMap(text -> Stream.of(text.replaceAll("[;&|\\n]", " ; ").split("[\\s\"'=]+")))
        .filter(word -> !word.isEmpty()).toList();
    runsServer = (hasServerImage() || IntStream.range(0, words.size()).anyMatch(this::isServerProgram))
        && !words.contains("--version") && !words.contains("--help");
    hasDatabaseName = !Schedule.isJobOrScheduled(spec) && SERVICE_NAME.matcher(Renames.shortName(spec)).matches();
  }

  /** These images pass leading flags to their server. */
  private boolean hasServerImage() {
    return container.getCommandCount() == 0 && (words.isEmpty() || words.getFirst().startsWith("-"))
        && IMAGES.contains(baseName(ImageName.of(container.getImage()).path()));
  }

  /** "postgres" is also a user, a host and a database, so its position counts. */
  private boolean isServerProgram(int at) {
    return PROGRAMS.contains(baseName(word(at))) && (at == 0 || word(at).contains("bin/") || takesDirectory(at)
        || BEFORE_PROGRAM.matcher(word(at - 1)).matches() || Set.of("gosu", "su-exec").contains(word(at - 2)));
  }

  /** Finds the server behind any wrapper, but not in {@code pg_basebackup -U postgres -D /copy}. */
  private boolean takesDirectory(int at) {
    return DIRECTORY_FLAGS.contains(word(at + 1)) && !word(at - 1).matches("-[Uhd]|--(user|username|host|dbname)");
  }

  private String word(int at) {
    return at < 0 || at >= words.size() ? "" : words.get(at);
  }

  private static String baseName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  boolean hasDatabaseName() {
    return hasDatabaseName;
  }

  /** False for a backup tool that mounts a server's files. */
  boolean isServer() {
    return runsServer || hasDatabaseName;
  }

  /** Whether it is a server that would keep its data in an anonymous volume at this path. A plain Redis is a cache. */
  public boolean keepsDataAt(String path) {
    Mount anonymous = Mount.newBuilder().setTarget(path).build();
    ServiceSpec.Builder with = spec.toBuilder();
    with.getTaskBuilder().getContainerBuilder().addMounts(anonymous);
    Database completed = new Database(with.build());
    return isAnyServer() && !isCache() && completed.mayHaveFilesIn(anonymous);
  }

  /** Whether the spec alone shows a server whose files are in no named mount. */
  public boolean hasAnonymousData() {
    List<Mount> named = container.getMountsList().stream().filter(mount -> !SlotVolumes.isAnonymous(mount)).toList();
    if (hasOtherImage()) {
      return container.getCommandCount() == 0 && named.stream().allMatch(Mount::getReadonly);
    }
    return runsServer && !isCache() && named.stream().noneMatch(this::hasFilesIn);
  }

  private boolean isCache() {
    boolean isRedis = Stream.concat(Stream.of(container.getImage()), words.stream()).anyMatch(REDIS.asPredicate());
    return isRedis && option("--appendonly", "no").equals("no") && !option("--save", "").matches("[0-9]+");
  }

  boolean hasPostgresImage() {
    return POSTGRES_IMAGES.contains(baseName(ImageName.of(container.getImage()).path()));
  }

  /** An image that is built from PostgreSQL's shows it only by its data directory. */
  boolean isPostgres() {
    return hasPostgresImage()
        || container.getMountsList().stream().anyMatch(mount -> isStandard(mount) && mount.getTarget().contains("/postgres"));
  }

  boolean isAnyServer() {
    return isServer() || hasOtherImage();
  }

  private boolean hasOtherImage() {
    return OTHER_IMAGES.contains(baseName(ImageName.of(container.getImage()).path()));
  }

  /** Whether the mount holds a database's files, rather than its socket, dumps or scripts. */
  boolean hasFilesIn(Mount mount) {
    Optional<String> directory = configuredDirectory();
    if (directory.isPresent()) {
      // A template gives each task a directory of its own.
      return !directory.get().contains("{{") && container.getMountsList().stream()
          .filter(any -> directory.get().startsWith(withSlash(any.getTarget())))
          .max(Comparator.comparingInt(any -> any.getTarget().length())).filter(mount::equals).isPresent();
    }
    return isStandard(mount) || (runsServer && GENERIC_DIRECTORY.matcher(mount.getTarget()).matches()
        && container.getMountsList().stream().noneMatch(Database::isStandard));
  }

  public boolean mayHaveFilesIn(Mount mount) {
    return hasFilesIn(mount) || (isAnyServer() && !runsServer && container.getMountsList().stream().noneMatch(this::hasFilesIn));
  }

  /** Redis servers can share a directory under different file names. Other servers get the default, and so collide. */
  List<String> redisFiles() {
    String snapshot = option("--dbfilename", "dump.rdb");
    return option("--appendonly", "no").equals("no") ? List.of(snapshot)
        : List.of(snapshot, option("--appenddirname", "appendonlydir") + "/" + option("--appendfilename", "appendonly.aof"));
  }

  private String option(String flag, String otherwise) {
    return words.contains(flag) ? word(words.lastIndexOf(flag) + 1) : otherwise;
  }

  private static boolean isStandard(Mount mount) {
    return STANDARD_DIRECTORY.matcher(mount.getTarget()).matches();
  }

  /** The data directory relative to the mount; empty if the image decides it. */
  Optional<String> directoryIn(Mount mount) {
    String root = withSlash(mount.getTarget());
    return configuredDirectory().filter(path -> path.startsWith(root)).map(path -> path.substring(root.length()));
  }

  /** PGDATA does not count for clients and other servers, which often get the same environment file. */
  private Optional<String> configuredDirectory() {
    Stream<String> flags =
        IntStream.range(1, words.size()).filter(at -> DIRECTORY_FLAGS.contains(word(at - 1))).mapToObj(this::word);
    Stream<String> variables = container.getEnvList().stream().filter(variable -> variable.startsWith(DIRECTORY_VARIABLE))
        .filter(_ -> !container.getImage().matches(".*(mysql|mariadb|mongo|redis|valkey).*"))
        .map(variable -> variable.substring(DIRECTORY_VARIABLE.length()));
    return Stream.concat(flags, variables).filter(path -> isServer() && path.startsWith("/")).findFirst()
        .map(Database::withSlash);
  }

  private static String withSlash(String path) {
    return path.endsWith("/") ? path : path + "/";
  }
}
