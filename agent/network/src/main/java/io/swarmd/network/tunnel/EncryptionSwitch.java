package io.swarmd.network.tunnel;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkNode.Encryption;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.encryption.TrafficEncryption;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.Underlay;
import io.swarmd.network.state.ClusterNetworks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the traffic with peers on the internet into the tunnel: tests their tunnels, answers their tests, and applies the
 * {@link EncryptionRules}. Not thread-safe, except {@link #unencrypted}: runs on one loop.
 */
public final class EncryptionSwitch {

  private static final Logger log = LoggerFactory.getLogger(EncryptionSwitch.class);
  /** While a test is recent. Afterwards, the calls of {@link #check} are enough. */
  private static final Duration ROUND = Duration.ofMillis(250);
  /** If both ends begin a handshake at once, WireGuard repeats it only after 5 s. So the one with the greater id waits. */
  private static final int YIELDED_ROUNDS = 3;
  /** Their replies fit into the socket's buffer. */
  private static final int REQUESTS_PER_ROUND = 32;
  /** Keeps the description of a node behind a closed port small. */
  private static final int MAX_REPORTED = 10;

  private final Environment environment;
  private final EventLoop loop;
  private final String nodeId;
  private final NodeTunnel tunnel;
  private final Supplier<Underlay> underlay;
  private final Runnable reportChanged;
  private final boolean hasLeftovers;
  /** The round in which a peer gets its next request, by node id. */
  private final Map<String, Long> due = new HashMap<>();
  private EncryptionRules rules;
  private Runnable modesChanged = () -> { };
  private Optional<SavedModes> saved = Optional.empty();
  private Optional<TunnelEcho> echo = Optional.empty();
  private List<NetworkNode> peers = List.of();
  private PublicPeers current = PublicPeers.NONE;
  private long round;
  private boolean roundScheduled;
  private volatile List<String> unencrypted = List.of();

  /**
   * @param hasLeftovers whether an earlier daemon has left networks
   * @param reportChanged called when {@link #unencrypted} has changed
   */
  public EncryptionSwitch(Environment environment, EventLoop loop, String nodeId, NodeTunnel tunnel, Supplier<Underlay> underlay,
      boolean hasLeftovers, Runnable reportChanged) {
    this.environment = environment;
    this.loop = loop;
    this.nodeId = nodeId;
    this.tunnel = tunnel;
    this.underlay = underlay;
    this.hasLeftovers = hasLeftovers;
    this.reportChanged = reportChanged;
    this.rules = new EncryptionRules(Map.of(), hasLeftovers);
  }

  /** Sets the callback for when {@link #update} would return something else. */
  public void onChange(Runnable action) {
    modesChanged = action;
  }

  /**
   * Keeps the decisions in a file. Call it before the first update.
   *
   * @param hasRunBefore whether the node was in its swarm before this daemon started
   */
  public void saveIn(Path file, boolean hasRunBefore) {
    SavedModes modes = new SavedModes(file);
    saved = Optional.of(modes);
    rules = new EncryptionRules(modes.stored().orElse(Map.of()), modes.stored().isEmpty() && (hasRunBefore || hasLeftovers));
  }

  /** Returns how to reach the peers of this state. The caller prepares the kernel for them before it returns to the loop. */
  public PublicPeers update(ClusterNetworks state) {
    String own = underlay.get().address().toString();
    peers = state.nodes().values().stream().filter(node -> !node.getNodeId().equals(nodeId) && !node.getDataAddress().isEmpty())
        .filter(node -> TrafficEncryption.isNeeded(own, node.getDataAddress())).toList();
    decide();
    current = rules.current();
    return current;
  }

  private void decide() {
    Duration now = Duration.ofNanos(environment.monotonicNanos());
    rules.update(peers, ownSupport(), now);
    if (!peers.isEmpty()) {
      saved.ifPresent(file -> file.save(rules.remembered()));
    }
    report(rules.failed(now).stream().limit(MAX_REPORTED).toList());
    if (!roundScheduled && rules.isTesting(now)) {
      roundScheduled = true;
      loop.schedule(ROUND, () -> {
        roundScheduled = false;
        check();
      });
    }
  }

  private Encryption ownSupport() {
    if (tunnel.isDisabled()) {
      return Encryption.UNSUPPORTED;
    }
    return tunnel.report().isPresent() ? Encryption.SUPPORTED : Encryption.UNKNOWN;
  }

  private void report(List<String> failed) {
    if (!failed.equals(unencrypted)) {
      failed.stream().filter(id -> !unencrypted.contains(id))
          .forEach(id -> log.warn("the tunnel to node {} does not pass full-size packets, so task traffic does not use it", id));
      unencrypted = failed;
      reportChanged.run();
    }
  }

  /** Answers and sends tests. Call it every few seconds. */
  public void check() {
    if (current.modes().isEmpty()) {
      return;
    }
    try {
      tunnel.uplink().ifPresent(uplink -> test(echoIn(uplink.namespace())));
    } catch (KernelException failure) {
      log.debug("cannot test the tunnel: {}", failure.getMessage());
    }
    decide();
    if (!rules.current().equals(current)) {
      modesChanged.run();
    }
  }

  private TunnelEcho echoIn(NetworkNamespace namespace) {
    if (echo.filter(open -> open.isIn(namespace)).isEmpty()) {
      closeEcho();
      echo = Optional.of(new TunnelEcho(namespace));
    }
    return echo.orElseThrow();
  }

  private void test(TunnelEcho socket) {
    Map<IpAddress, String> ids = new HashMap<>();
    peers.stream().filter(peer -> current.contains(peer.getNodeId()))
        .forEach(peer -> IpAddress.parse(peer.getTunnel().getAddress()).ifPresent(address -> ids.put(address, peer.getNodeId())));
    // Peers learn of a switch only when the kernel has it, not when the rules decide it.
    Predicate<IpAddress> switchedTo = address -> current.isEncrypted(ids.get(address));
    TunnelEcho.Received received = socket.exchange(ids.keySet(), switchedTo);
    received.replied().stream().map(ids::get).filter(id -> !current.isEncrypted(id)).forEach(id -> {
      log.info("task traffic to node {} is encrypted", id);
      rules.confirm(id);
    });
    received.switched().stream().map(ids::get).forEach(rules::peerSwitched);
    ids.values().removeIf(Predicate.not(rules.current()::acceptsClearText));
    round++;
    due.keySet().retainAll(new HashSet<>(ids.values()));
    ids.values().forEach(id -> due.putIfAbsent(id, nodeId.compareTo(id) > 0 ? round + YIELDED_ROUNDS : round));
    List<IpAddress> next = ids.keySet().stream().filter(address -> due.get(ids.get(address)) <= round)
        .sorted(Comparator.comparing(address -> due.get(ids.get(address)))).limit(REQUESTS_PER_ROUND).toList();
    for (IpAddress address : next) {
      // As large as the VXLAN packet that carries the largest packet of a task.
      socket.request(address, underlay.get().mtu(), switchedTo.test(address));
      due.put(ids.get(address), round + 1);
    }
  }

  /** Returns some of the peers whose tunnel has failed its test for a while. */
  public List<String> unencrypted() {
    return unencrypted;
  }

  /** Stops until the next update. */
  public void stop() {
    peers = List.of();
    current = PublicPeers.NONE;
    closeEcho();
  }

  private void closeEcho() {
    echo.ifPresent(TunnelEcho::close);
    echo = Optional.empty();
  }
}
