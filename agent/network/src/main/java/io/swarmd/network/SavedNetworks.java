package io.swarmd.network;

import com.google.protobuf.CodedInputStream;
import io.swarmd.api.Node;
import io.swarmd.api.v1.IngressShare;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.FileFailure;
import io.swarmd.loop.EventLoop;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.ProxyTable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the managers' last network state on disk, for a boot without managers. The file has the node and a complete message, each
 * with its length, in gzip format for its checksum. It never has a key or a password. Thread-safe.
 */
final class SavedNetworks {

  private static final Logger log = LoggerFactory.getLogger(SavedNetworks.class);

  /** Changes within this time are written together. */
  private static final Duration WRITE_DELAY = Duration.ofSeconds(5);

  record Snapshot(Node node, ClusterNetworks state) {}

  private final Path file;
  private final EventLoop loop;
  private final AtomicReference<Snapshot> unwritten = new AtomicReference<>();
  private boolean failing;

  SavedNetworks(Path file, EventLoop loop) {
    this.file = file;
    this.loop = loop;
  }

  Optional<Snapshot> load() {
    return read(file);
  }

  static Optional<Snapshot> read(Path file) {
    try (InputStream stored = Files.newInputStream(file); InputStream unpacked = new GZIPInputStream(stored)) {
      CodedInputStream content = CodedInputStream.newInstance(unpacked.readAllBytes());
      Node node = Node.parseFrom(content.readBytes());
      return Optional.of(new Snapshot(node, ClusterNetworks.NOTHING.after(NetworksMessage.parseFrom(content.readBytes()))));
    } catch (NoSuchFileException neverSaved) {
      return Optional.empty();
    } catch (IOException damaged) {
      log.warn("ignoring the saved network state in {}: {}", file, damaged.toString());
      return Optional.empty();
    }
  }

  /** Does not block. Call it on the loop. */
  void saveSoon(Snapshot snapshot) {
    if (unwritten.getAndSet(snapshot) == null) {
      loop.schedule(WRITE_DELAY, () -> Thread.startVirtualThread(this::flush));
    }
  }

  synchronized void flush() {
    Snapshot snapshot = unwritten.getAndSet(null);
    if (snapshot == null) {
      return;
    }
    try {
      DurableFile.write(file, encode(snapshot), DurableFile.PRIVATE);
      failing = false;
    } catch (IOException failure) {
      // An outdated state would send connections to addresses that other tasks have by then.
      var _ = file.toFile().delete();
      if (!failing) {
        log.warn("cannot save the network state in {}: {}", file, FileFailure.of(failure));
      }
      failing = true;
    }
  }

  private static byte[] encode(Snapshot snapshot) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream packed = new GZIPOutputStream(bytes)) {
      snapshot.node().writeDelimitedTo(packed);
      message(snapshot.state()).writeDelimitedTo(packed);
    }
    return bytes.toByteArray();
  }

  private static NetworksMessage message(ClusterNetworks state) {
    NetworksMessage.Builder message = NetworksMessage.newBuilder().setComplete(true).setVersion(state.version());
    state.nodes().values().forEach(node -> message.addChangesBuilder().setNode(node));
    state.networks().values().forEach(members -> {
      members.network().ifPresent(network -> message.addChangesBuilder().setNetwork(network));
      members.services().values().forEach(service -> message.addChangesBuilder().setService(service));
      members.endpoints().values().forEach(endpoint -> message.addChangesBuilder().setEndpoint(endpoint));
    });
    state.ports().values().forEach(port -> message.addChangesBuilder().setPort(port));
    state.shares().forEach((port, nodes) -> nodes.forEach((nodeId, tasks) -> message.addChangesBuilder().setShare(
        IngressShare.newBuilder().setProtocol(port.protocol()).setPublishedPort(port.first()).setLastPort(port.lastPortField())
            .setNodeId(nodeId).setTasks(tasks))));
    if (!hasSecrets(state.proxy())) {
      state.proxy().config().ifPresent(config -> message.addChangesBuilder().setDoor(config));
      state.proxy().routes().values().forEach(route -> message.addChangesBuilder().setRoute(route));
    }
    return message.build();
  }

  /** Such a table is omitted entirely: with a part of it, a proxy would accept connections that it cannot serve. */
  private static boolean hasSecrets(ProxyTable proxy) {
    return !proxy.certificates().isEmpty()
        || proxy.routes().values().stream().anyMatch(route -> route.getLoginsCount() > 0 || route.hasAccess());
  }
}
