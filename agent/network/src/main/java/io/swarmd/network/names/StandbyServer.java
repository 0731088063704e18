package io.swarmd.network.names;

import io.swarmd.agent.system.Descriptors;
import io.swarmd.agent.system.NativeProcesses;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.http.Closeables;
import io.swarmd.loop.Environment;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.linux.NamespaceVisit;
import io.swarmd.network.names.outside.Forwarder;
import io.swarmd.network.names.outside.Origin;
import io.swarmd.network.names.outside.Upstream;
import io.swarmd.network.names.outside.Upstreams;
import io.swarmd.network.names.standby.Handover;
import io.swarmd.network.names.standby.StandbyProcess;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The program that answers DNS queries while the daemon is stopped or frozen (docs/reference/data-plane.md, 5). It opens all that
 * it needs, and drops its privileges before it reads the first query.
 */
public final class StandbyServer {

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(4);

  private final Environment environment = new RealEnvironment();
  private final QueryHandler handler = new QueryHandler(environment, new ChangeSignal());
  private final Receiver receiver = new Receiver();
  private final List<StandbyTask> tasks = new ArrayList<>();

  private StandbyServer() {}

  public static void main(String[] arguments) throws IOException, ReflectiveOperationException, URISyntaxException {
    StandbyServer server = new StandbyServer();
    server.takeOver();
    if (server.tasks.isEmpty()) {
      return;
    }
    openClassPath();
    NativeProcesses.dropPrivileges();
    server.serve();
    do {
      LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
    } while (server.releaseTasks());
  }

  private void takeOver() throws IOException {
    List<Integer> received = Stream.generate(() -> Descriptors.receive(StandbyProcess.MAILBOX)).takeWhile(some -> !some.isEmpty())
        .flatMap(List::stream).toList();
    Map<Long, Integer> sockets = new HashMap<>();
    Optional<Handover> latest = Optional.empty();
    for (int descriptor : received) {
      if (Files.isRegularFile(Descriptors.path(descriptor))) {
        latest = Optional.of(Handover.parse(Files.readAllBytes(Descriptors.path(descriptor))));
      } else {
        sockets.put(Descriptors.inode(descriptor), descriptor);
      }
    }
    if (latest.isPresent()) {
      open(latest.get(), sockets);
    }
    received.forEach(SystemCalls::close);
    SystemCalls.close(StandbyProcess.MAILBOX);
  }

  private void open(Handover handover, Map<Long, Integer> descriptors) throws IOException {
    ClusterNetworks names = new NameServer.SavedNames(handover.names()).load();
    handler.update(names);
    names.networks().forEach(handler::warmUp);
    Upstreams servers = new Upstreams(environment, Origin.NODE, handover::servers);
    String mounts = mounts();
    for (Handover.Entry entry : handover.tasks()) {
      QuerySockets sockets = QuerySockets.adopt(new InetSocketAddress(Interception.ADDRESS, entry.port()),
          descriptors.get(entry.udp()), descriptors.get(entry.tcp()));
      Upstream ofNode = new Forwarder(environment, servers);
      try {
        tasks.add(NamespaceVisit.run(entry.namespace(), () -> new StandbyTask(environment, entry, sockets, ofNode, mounts)));
      } catch (IOException ended) {
        sockets.channels().forEach(Closeables::closeQuietly);
      }
    }
  }

  /** Only root may be able to read the program's files, and an upgrade may replace them. */
  private static void openClassPath() throws IOException, ReflectiveOperationException, URISyntaxException {
    ClassLoader loader = StandbyServer.class.getClassLoader();
    var _ = loader.getResource("a search in vain opens all jars");
    var _ = new SecureRandom().nextInt();
    Path source = Path.of(StandbyServer.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (Files.isDirectory(source)) { // as in a build: a directory cannot be kept open
      var _ = List.of(Closeables.class, IpAddress.class, Subnet.class, NetworkEndpoint.Standby.NONE);
      try (Stream<Path> files = Files.walk(source.resolve(StandbyServer.class.getPackageName().replace('.', '/')))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
          loader.loadClass(source.relativize(file).toString().replace(".class", "").replace('/', '.'));
        }
      }
    }
  }

  private static String mounts() throws IOException {
    return Files.readString(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1);
  }

  private synchronized void serve() {
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(this::drain));
    } catch (IllegalStateException alreadyStopping) {
      return;
    }
    tasks.forEach(task -> task.serve(handler, receiver));
  }

  /** Returns whether any are left. */
  private synchronized boolean releaseTasks() throws IOException {
    String mounts = mounts();
    for (StandbyTask task : List.copyOf(tasks)) {
      if (task.releaseIfDone(receiver, mounts)) {
        tasks.remove(task);
      }
    }
    return !tasks.isEmpty();
  }

  /** A daemon that was frozen reads the sockets again. */
  private synchronized void drain() {
    tasks.forEach(task -> receiver.ignore(task.sockets().channels()));
    long deadline = environment.monotonicNanos() + DRAIN_TIMEOUT.toNanos();
    LockSupport.parkNanos(CHECK_INTERVAL.toNanos()); // for TCP clients that have just connected
    tasks.forEach(task -> task.quota().awaitIdle(deadline - environment.monotonicNanos()));
  }
}
