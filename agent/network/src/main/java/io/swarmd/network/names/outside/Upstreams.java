package io.swarmd.network.names.outside;

import io.swarmd.api.v1.NetworkFault;
import io.swarmd.loop.Environment;
import io.swarmd.model.status.NextStep;
import io.swarmd.network.names.wire.Received.Question;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Other DNS servers, and which of them respond. All tasks that use the node's servers share this knowledge. Thread-safe. */
public final class Upstreams {

  private static final Logger log = LoggerFactory.getLogger(Upstreams.class);

  static final Duration RETEST_INTERVAL = Duration.ofSeconds(5);

  private static final int MAX_SERVERS = 3;

  /** The number of failed tests after which a server is reported. */
  private static final int REPORTED_FAILURES = 2;

  /** A server that left a query unanswered is only suspect, because the queried zone may be broken. Tests decide. */
  private static final class Health {
    long responses;
    boolean suspect;
    long failedAt;
    int failedTests;
    boolean testing;
    OptionalLong testedAt = OptionalLong.empty();
  }

  private final Environment environment;
  private final Origin origin;
  private final Supplier<List<InetSocketAddress>> configured;
  private final Map<InetSocketAddress, Health> health = new HashMap<>();

  /** @param configured in the order to try them */
  public Upstreams(Environment environment, Origin origin, Supplier<List<InetSocketAddress>> configured) {
    this.environment = environment;
    this.origin = origin;
    this.configured = configured;
  }

  /** Returns the servers to try, the dead ones last. */
  synchronized List<InetSocketAddress> inOrder() {
    return configured.get().stream().limit(MAX_SERVERS).sorted(Comparator.comparing(this::isDead)).toList();
  }

  synchronized boolean isSuspect(InetSocketAddress server) {
    return of(server).suspect;
  }

  synchronized boolean hasFailedWithin(InetSocketAddress server, Duration period) {
    return isSuspect(server) && environment.monotonicNanos() - of(server).failedAt < period.toNanos();
  }

  synchronized boolean isDead(InetSocketAddress server) {
    return of(server).failedTests > 0;
  }

  /** Returns the servers that keep failing. A machine on which none has ever responded is taken to be offline on purpose. */
  synchronized List<InetSocketAddress> unresponsive() {
    return health.values().stream().allMatch(known -> known.responses == 0) ? List.of()
        : inOrder().stream().filter(server -> of(server).failedTests >= REPORTED_FAILURES).distinct().toList();
  }

  /** Returns the problem to report if these are the node's servers. */
  public synchronized Optional<NetworkFault> fault() {
    List<InetSocketAddress> down = unresponsive();
    if (down.isEmpty()) {
      return Optional.empty();
    }
    String addresses = down.stream().map(server -> server.getAddress().getHostAddress()).collect(Collectors.joining(", "));
    return Optional.of(NetworkFault.newBuilder().setCode(NetworkFault.Code.NAME_SERVERS_DOWN)
        .setText("no response from name server " + addresses
            + (down.containsAll(inOrder()) ? ": tasks cannot resolve external names" : ""))
        .setNextStep(NextStep.CHECK_NAME_SERVERS.text()).build());
  }

  private Health of(InetSocketAddress server) {
    return health.computeIfAbsent(server, _ -> new Health());
  }

  /** Returns the response of one server. Blocks. */
  Optional<byte[]> query(InetSocketAddress server, Question question) {
    long before = responses(server);
    try {
      byte[] response = new UpstreamServer(server, origin).query(question);
      responded(server);
      return Optional.of(response);
    } catch (IOException silent) {
      log.debug("the name server {} does not respond: {}", server, silent.toString());
      failed(server, before);
      return Optional.empty();
    }
  }

  private synchronized long responses(InetSocketAddress server) {
    return of(server).responses;
  }

  private synchronized void responded(InetSocketAddress server) {
    Health known = of(server);
    known.responses++;
    known.suspect = false;
    known.failedTests = 0;
  }

  private synchronized void failed(InetSocketAddress server, long responsesBefore) {
    of(server).suspect |= of(server).responses == responsesBefore;
    of(server).failedAt = environment.monotonicNanos();
  }

  /** Tests the suspect servers in the background, unless that was done recently. */
  public synchronized void retest() {
    long now = environment.monotonicNanos();
    for (InetSocketAddress server : inOrder()) {
      Health known = of(server);
      if (known.suspect && !known.testing && known.testedAt.stream().allMatch(last -> now - last >= RETEST_INTERVAL.toNanos())) {
        known.testing = true;
        known.testedAt = OptionalLong.of(now);
        Thread.ofVirtual().name("name-server-test").start(() -> test(server));
      }
    }
  }

  /** Without recursion, a server responds at once even if it cannot reach the Internet. A refusal counts too. */
  private void test(InetSocketAddress server) {
    Message root = Message.newQuery(Record.newRecord(Name.root, Type.NS, DClass.IN));
    root.getHeader().unsetFlag(Flags.RD);
    try {
      var _ = query(server, new Question(root.toWire(), root));
    } finally {
      tested(server);
    }
  }

  private synchronized void tested(InetSocketAddress server) {
    Health known = of(server);
    known.testing = false;
    known.failedTests += known.suspect ? 1 : 0;
  }
}
