package io.swarmd.swarmd.flags;

import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.api.ExternalCA;
import io.swarmd.api.GenericResource;
import io.swarmd.api.NodeSpec;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.model.external.AuthorityOption;
import io.swarmd.model.external.AuthorityUrl;
import io.swarmd.model.resource.GenericResourceText;
import io.swarmd.model.text.PastedText;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The flags of {@code swarmd}: SwarmKit's (docs/reference/control/swarmctl.md, section 19), and additional ones. */
@Command(name = "swarmd", sortOptions = false, usageHelpAutoWidth = true,
    description = {
    "Runs one member of a swarm: a manager, a worker, or both.",
    "'swarmd check' checks this machine's prerequisites. 'swarmd leave' removes a node from its swarm, 'swarmd clean' cleans up "
        + "after a stopped node, and 'swarmd dump' prints a stopped manager's state. Each has --help."})
public final class Options {

  private static final String ANY_ADDRESS = "0.0.0.0";
  private static final Pattern ENGINE_ADDRESS = Pattern.compile("unix:///\\S+|tcp://[^/\\s]+:\\d{1,5}/?");

  /** The parsed command line; null when a program set the fields. */
  @Spec
  CommandSpec command;

  @Option(names = "--config-file", paramLabel = "FILE",
      description = "Read additional flags from this file, one per line; the command line takes precedence")
  public Path configurationFile;

  @Option(names = {"-d", "--state-dir"}, paramLabel = "DIR", description = "State directory (default ${DEFAULT-VALUE})")
  public Path stateDirectory = Path.of("/var/lib/swarmd");

  @Option(names = "--listen-control-api", paramLabel = "PATH",
      description = "Unix socket of the control API (default ${DEFAULT-VALUE})")
  public String listenControlApi = "/var/run/swarmd.sock";

  @Option(names = "--listen-remote-api", paramLabel = "HOST:PORT",
      description = "Address other nodes connect to (default ${DEFAULT-VALUE})")
  public String listenRemoteApi = ANY_ADDRESS + ":4242";

  @Option(names = "--advertise-remote-api", paramLabel = "HOST:PORT",
      description = "Address to advertise to other nodes, if it differs from the one listened on")
  public String advertiseRemoteApi = "";

  @Option(names = "--join-addr", paramLabel = "HOST:PORT", description = "A manager of the swarm to join")
  public String joinAddress = "";

  @Option(names = "--join-token", paramLabel = "TOKEN",
      description = "Token for joining the swarm as a worker or manager")
  public String joinToken = "";

  /** {@link SecretFlags} replaces this flag before the node starts. */
  @Option(names = "--join-token-file", paramLabel = "FILE", description = "File containing the join token; - for standard input")
  String joinTokenFile;

  @Option(names = "--availability", paramLabel = "WORD",
      description = "Availability of a new node: active, pause or drain (default ${DEFAULT-VALUE})")
  String availability = "active";

  @Option(names = "--hostname", paramLabel = "NAME", description = "Override the reported host name")
  public String hostname = "";

  @Option(names = "--executor", paramLabel = "KIND",
      description = "Task executor: auto, process, docker or hollow (default ${DEFAULT-VALUE})")
  public String executor = "auto";

  /** Not a flag: a program that embeds the node runs the tasks itself, whatever {@link #executor} is. */
  public Optional<TaskExecutor> ownExecutor = Optional.empty();

  @Option(names = "--engine-addr", paramLabel = "ADDRESS",
      description = "Address of the Docker Engine or Podman that runs containers; if set, swarmd waits for it (default "
          + DefaultEngineAddress.DOCKER + ", or " + DefaultEngineAddress.PODMAN + " if only that exists)")
  public String configuredEngine = "";

  private volatile Optional<String> detectedEngine = Optional.empty();

  @Option(names = "--csi-dir", paramLabel = "DIR",
      description =
      "Socket directory of CSI plugins that are not Engine plugins, each at NAME/csi.sock (default /run/swarmd-csi)")
  public Path csiDirectory;

  @Option(names = "--secret-driver-dir", paramLabel = "DIR",
      description = "Socket directory of secret drivers that are not Engine plugins, each at NAME.sock or NAME/NAME.sock "
          + "(default /run/swarmd-secret-drivers)")
  public Path secretDriverDirectory = Path.of("/run/swarmd-secret-drivers");

  @Option(names = "--live-restore",
      description = "Keep tasks running when the daemon stops, and reattach to them at the next start")
  public boolean liveRestore;

  @Option(names = "--heartbeat-tick", paramLabel = "TICKS",
      description = "Ticks of 100 ms between the leader's heartbeats, for a new cluster (default ${DEFAULT-VALUE})")
  public int heartbeatTick = 1;

  @Option(names = "--election-tick", paramLabel = "TICKS",
      description = "Ticks of 100 ms without heartbeat before an election, for a new cluster (default ${DEFAULT-VALUE})")
  public int electionTick = 10;

  @Mixin
  public AllocationOptions allocation = new AllocationOptions();

  @Mixin
  public PoolOptions pools = new PoolOptions();

  @Mixin
  public DataPathOptions dataPath = new DataPathOptions();

  @Mixin
  public TunnelOptions tunnel = new TunnelOptions();

  @Mixin
  public EngineApiOptions engineApi = new EngineApiOptions();

  @Mixin
  public WebOptions web = new WebOptions();

  @Mixin
  public AuditOptions audit = new AuditOptions();

  @Option(names = "--listen-metrics", paramLabel = "HOST:PORT", description = "Address of the Prometheus endpoint")
  public String listenMetrics = "";

  @Option(names = {"-l", "--log-level"}, paramLabel = "LEVEL",
      description = "debug, info, warn, error, fatal or panic (default ${DEFAULT-VALUE})")
  public String logLevel = "info";

  @Mixin
  public RecoveryOptions recovery = new RecoveryOptions();

  @Mixin
  public TakeOverOptions takeOver = new TakeOverOptions();

  @Option(names = "--autolock", description =
      "Enable manager autolocking for a new cluster: managers need the unlock key to start")
  public boolean autolock;

  @Option(names = "--unlock-key", paramLabel = "KEY", description = "Unlock key of a locked manager: SWMKEY-1-...")
  String unlockKey = "";

  /** {@link SecretFlags} replaces this flag before the node starts. */
  @Option(names = "--unlock-key-file", paramLabel = "FILE", description = "File containing the unlock key; - for standard input")
  String unlockKeyFile;

  @Option(names = "--external-ca", paramLabel = "SPEC",
      description = "External CA for a new cluster: protocol=cfssl,url=https://HOST:PORT/PATH; may be repeated")
  public List<String> externalCa = List.of();

  @Option(names = "--generic-node-resources", paramLabel = "LIST",
      description = "Resources that tasks can reserve, as numbers or names: fpga=2,gpu=GPU-a,gpu=GPU-b")
  String genericNodeResources;

  @Option(names = "--listen-debug", paramLabel = "HOST:PORT", description = "Address of the debug server (not yet supported)")
  String listenDebug;

  @Option(names = {"-v", "--version"}, description = "Print the version and exit")
  public boolean version;

  @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit")
  boolean help;

  /** @throws InvalidOption if the list cannot be read */
  public List<GenericResource> genericResources() {
    try {
      List<GenericResource> resources = GenericResourceText.parse(genericNodeResources == null ? "" : genericNodeResources);
      if (resources.stream().distinct().count() < resources.size()) {
        throw new IllegalArgumentException("duplicate name");
      }
      return resources;
    } catch (IllegalArgumentException wrong) {
      throw new InvalidOption("--generic-node-resources: " + wrong.getMessage());
    }
  }

  /**
   * Checks all flags.
   *
   * @throws InvalidOption with one line for the user
   */
  public void check() {
    genericResources();
    rejectUnsupported(listenDebug != null, "--listen-debug", "use jcmd on the process instead");
    checkEngineAddress();
    if (!List.of("auto", "process", "docker", "hollow").contains(executor)) {
      throw new InvalidOption("--executor: '" + executor + "' is not one of auto, process, docker, hollow");
    }
    checkAddress("--listen-remote-api", listenRemoteApi);
    if (!advertiseRemoteApi.isEmpty()) {
      checkAddress("--advertise-remote-api", advertiseRemoteApi);
      checkAdvertised(HostAndPort.parse(advertiseRemoteApi));
    }
    if (!joinAddress.isEmpty()) {
      checkAddress("--join-addr", joinAddress);
    }
    if (!listenMetrics.isEmpty()) {
      checkAddress("--listen-metrics", listenMetrics);
    }
    if (heartbeatTick < 1 || electionTick <= heartbeatTick) {
      throw new InvalidOption("--election-tick (" + electionTick + ") must be greater than --heartbeat-tick ("
          + heartbeatTick + "), and both at least 1");
    }
    boolean joins = !joinAddress.isEmpty() || !joinToken.isEmpty();
    recovery.check(joins);
    takeOver.check(joins || recovery.backup().isPresent());
    unlockKey();
    externalCas();
    allocation.settings();
    pools.check();
    dataPath.check();
    tunnel.check();
    engineApi.check(engineAddress());
    web.check(engineApi);
    availability();
    audit.syslog(hostname);
    LogLevel.parse(logLevel);
  }

  /**
   * Parses a command line.
   *
   * @throws picocli.CommandLine.ParameterException when it is invalid
   */
  public static Options read(List<String> arguments) {
    Options options = new Options();
    newParser(options).setOverwrittenOptionsAllowed(true).parseArgs(arguments.toArray(String[]::new));
    return options;
  }

  /** The values of the given flags that are present on a command line. */
  public static Map<String, String> given(List<String> arguments, List<String> flags) {
    return read(arguments).given(flags);
  }

  /** The same for the command line of these options. */
  public Map<String, String> given(List<String> flags) {
    ParseResult read = command == null ? null : command.commandLine().getParseResult();
    if (read == null) {
      return Map.of();
    }
    return flags.stream().filter(read::hasMatchedOption).collect(
        Collectors.toMap(flag -> flag, flag -> read.<String>matchedOptionValue(flag, ""), (one, other) -> other, TreeMap::new));
  }

  /** A parser that accepts flags pasted from web pages and documents. */
  public static CommandLine newParser(Object flags) {
    return new CommandLine(flags).setUnmatchedOptionsArePositionalParams(false)
        .registerConverter(String.class, PastedText::trimmed);
  }

  /** Whether this node accepts tasks after it has joined. A manager that replaces an Engine has no executor for them. */
  public NodeSpec.Availability availability() {
    if (takeOver.isRequested() && availability.equals("active")) {
      return NodeSpec.Availability.DRAIN;
    }
    return switch (availability.toLowerCase(Locale.ROOT)) {
      case "active" -> NodeSpec.Availability.ACTIVE;
      case "pause" -> NodeSpec.Availability.PAUSE;
      case "drain" -> NodeSpec.Availability.DRAIN;
      default -> throw new InvalidOption("--availability: '" + availability + "' is not one of active, pause, drain");
    };
  }

  /** The address to which other nodes send traffic for this node's tasks. */
  public DataPath dataPath() {
    return new DataPath(dataPath.address, Stream.of(advertiseRemoteApi, listenRemoteApi)
        .filter(given -> !given.isEmpty()).map(HostAndPort::parse).toList(), dataPath.allowedSenders());
  }

  /** Whether a flag sets the listen address or the advertised address. */
  public boolean isAddressGiven() {
    boolean isTyped = command != null && command.commandLine().getParseResult() != null
        && command.commandLine().getParseResult().hasMatchedOption("--listen-remote-api");
    return isTyped || !listenRemoteApi.equals(new Options().listenRemoteApi) || !advertiseRemoteApi.isEmpty();
  }

  /** Listens on all addresses and advertises this one. */
  public void useAddress(HostAndPort known) {
    listenRemoteApi = new HostAndPort(known.host().contains(":") ? "::" : ANY_ADDRESS, known.port()).toString();
    advertiseRemoteApi = known.toString();
  }

  /** The address of this node's container engine, whether or not it is running. Fixed once an engine is found. */
  public String engineAddress() {
    if (!configuredEngine.isEmpty()) {
      return configuredEngine;
    }
    if (detectedEngine.isEmpty()) {
      detectedEngine = DefaultEngineAddress.find(Path.of("/"), engineApi.listensAt(DefaultEngineAddress.DOCKER));
    }
    return detectedEngine.orElse(DefaultEngineAddress.DOCKER);
  }

  /** Whether the flags make the node join a swarm or start from other data than its own. */
  public boolean entersSwarm() {
    return !joinAddress.isEmpty() || recovery.isAsked() || takeOver.isRequested();
  }

  /** Whether this manager continues from its own data without the other managers. */
  public boolean forcesNewCluster() {
    return recovery.forceNewCluster && !takeOver.isRequested();
  }

  /** Whether an empty state directory becomes the first manager of a new cluster. */
  public boolean createsCluster() {
    return joinAddress.isEmpty() && joinToken.isEmpty() && unlockKey.isEmpty() && !recovery.forceNewCluster
        && !takeOver.isRequested();
  }

  /** The key that decrypts a locked manager's key file; empty when none is given. */
  public Optional<UnlockKey> unlockKey() {
    try {
      return unlockKey.isEmpty() ? Optional.empty() : Optional.of(UnlockKey.parse(unlockKey));
    } catch (IdentityException malformed) {
      throw new InvalidOption("--unlock-key: " + malformed.getMessage());
    }
  }

  /** The external CAs; empty if the managers sign certificates. */
  public List<ExternalCA> externalCas() {
    try {
      List<ExternalCA> externals = externalCa.stream().map(AuthorityOption::parse).toList();
      externals.forEach(external -> AuthorityUrl.parse(external.getUrl()));
      return externals;
    } catch (IllegalArgumentException malformed) {
      throw new InvalidOption("--external-ca: " + malformed.getMessage());
    }
  }

  private static void rejectUnsupported(boolean given, String flag, String instead) {
    if (given) {
      throw new InvalidOption(flag + " is not supported yet: " + instead);
    }
  }

  private void checkEngineAddress() {
    String address = engineAddress();
    if (!address.contains("://")) {
      throw new InvalidOption("unable to parse docker host `" + address + "`");
    }
    if (!ENGINE_ADDRESS.matcher(address).matches()) {
      throw new InvalidOption("--engine-addr: an Engine cannot be reached at " + address
          + ": give unix:///PATH or tcp://HOST:PORT");
    }
  }

  /** Other machines would resolve a wildcard to themselves (docs/reference/identity/members.md, 13.5). */
  private static void checkAdvertised(HostAndPort address) {
    if (ListenAddress.isWildcard(address.host()) || address.port() == 0) {
      throw new InvalidOption("--advertise-remote-api: other nodes cannot connect to " + address
          + ": specify this machine's address and port");
    }
  }

  private static void checkAddress(String flag, String address) {
    try {
      HostAndPort.parse(address);
    } catch (IdentityException malformed) {
      throw new InvalidOption(flag + ": " + malformed.getMessage());
    }
  }
}
