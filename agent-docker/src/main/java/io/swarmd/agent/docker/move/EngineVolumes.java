package io.swarmd.agent.docker.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.transport.DockerHttpClient;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.SlotVolume;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The volumes of an Engine on this machine. Their files are read and written by the archive calls, on a container that never
 * starts and whose image is empty. Calls block and are thread-safe.
 */
final class EngineVolumes {

  static final String NOT_LOCAL = "the volume is on other storage, and only those on a node's own disk are copied";

  private static final Logger log = LoggerFactory.getLogger(EngineVolumes.class);
  /** The directory in archives. Engines keep a volume's files in one of this name. */
  private static final String DATA = "_data";
  private static final String HELPER = "swarmd-volume-copy";
  private static final String HELPER_IMAGE = "localhost/" + HELPER + ":";
  private static final Set<String> NOT_RUNNING = Set.of("created", "configured", "exited", "stopped", "dead");
  private static final Pattern MESSAGE = Pattern.compile("\"message\":\"((?:[^\"\\\\]|\\\\.)*+)\"");
  private static final int ANSWER_BYTES_MAX = 1 << 14;

  private final Engine engine;
  /** The ids of the helpers that are in use. */
  private final Set<String> helpers = ConcurrentHashMap.newKeySet();

  /** @param isLocal false if a driver or its options put the files somewhere else than on this node's disk */
  record Volume(String name, String directory, String createdAt, Map<String, String> labels, boolean isLocal) {}

  /** A container that mounts a volume. */
  record User(String id, String name, boolean runs, JsonNode labels) {

    boolean isTaskOf(SlotVolume volume) {
      return labels.path("com.docker.swarm.service.id").asText().equals(volume.getServiceId())
          && labels.path("com.docker.swarm.task.name").asText()
              .endsWith("." + volume.getSlot() + "." + labels.path("com.docker.swarm.task.id").asText());
    }
  }

  /** The pieces of an archive; one without bytes is the end. */
  interface Pieces {
    byte[] next() throws IOException;
  }

  EngineVolumes(Engine engine) {
    this.engine = engine;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  Optional<Volume> find(String name) {
    try {
      JsonNode found = engine.json("/volumes/" + encoded(name));
      Map<String, String> labels = new TreeMap<>();
      found.path("Labels").properties().forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
      return Optional.of(new Volume(name, found.path("Mountpoint").asText(), found.path("CreatedAt").asText(), labels,
          found.path("Driver").asText().equals("local") && !found.path("Options").has("device")));
    } catch (EngineRefusal refused) {
      if (refused.isNotFound()) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  /** Returns the existing volume, with its own labels, if there is one. */
  Volume create(String name, Map<String, String> labels) {
    engine.ask(client -> client.createVolumeCmd().withName(name).withDriver("local").withLabels(labels).exec());
    return find(name).orElseThrow(() -> new IllegalStateException("the volume was removed"));
  }

  /** The containers that mount a volume, without the helpers. */
  List<User> users(String name) {
    return containers("volume", name).stream().filter(user -> !user.labels().has(HELPER)).toList();
  }

  private static String filter(String key, String value) {
    ObjectNode filters = JsonNodeFactory.instance.objectNode();
    filters.putArray(key).add(value);
    return encoded(filters.toString());
  }

  private List<User> containers(String key, String value) {
    List<User> found = new ArrayList<>();
    engine.json("/containers/json?all=1&filters=" + filter(key, value)).forEach(each -> found.add(new User(
        each.path("Id").asText(), each.path("Names").path(0).asText().replaceFirst("^/", ""),
        !NOT_RUNNING.contains(each.path("State").asText()), each.path("Labels"))));
    return found;
  }

  /**
   * Removes a volume, and before it the containers of the slot's ended tasks, because the Engine would refuse otherwise.
   *
   * @throws IllegalStateException if any other container mounts it; nothing is removed then
   */
  void remove(SlotVolume volume) {
    List<User> users = users(volume.getName());
    users.stream().filter(user -> user.runs() || !user.isTaskOf(volume)).findFirst().ifPresent(user -> {
      throw new IllegalStateException("container " + user.name() + " uses the old copy on this node: remove that container");
    });
    removeHelpers();
    users.forEach(user -> removeIfThere(client -> client.removeContainerCmd(user.id()).withRemoveVolumes(false).exec()));
    removeIfThere(client -> client.removeVolumeCmd(volume.getName()).exec());
  }

  private void removeIfThere(Function<DockerClient, Void> removal) {
    try {
      engine.ask(removal);
    } catch (EngineRefusal refused) {
      if (!refused.isNotFound()) {
        throw refused;
      }
    }
  }

  /** Removes the helpers that an earlier process, or an Engine that went away, has left. */
  void removeHelpers() {
    Set<String> ids = new TreeSet<>();
    containers("label", HELPER).forEach(helper -> ids.add(helper.labels().path(HELPER).asText()));
    engine.json("/images/json?filters=" + filter("reference", HELPER_IMAGE + "*")).findValues("RepoTags").stream()
        .flatMap(JsonNode::valueStream).map(JsonNode::asText).filter(name -> name.startsWith(HELPER_IMAGE))
        .forEach(name -> ids.add(name.substring(HELPER_IMAGE.length())));
    ids.stream().filter(id -> !helpers.contains(id)).forEach(this::removeHelper);
  }

  private void removeHelper(String id) {
    try {
      removeIfThere(client -> client.removeContainerCmd(HELPER + "-" + id).exec());
      removeIfThere(client -> client.removeImageCmd(HELPER_IMAGE + id).exec());
    } catch (RuntimeException failure) {
      log.warn("container {}-{} or its image may be left: {}", HELPER, id, failure.getMessage());
    }
  }

  /** A container that only mounts a volume. */
  private final class Helper implements AutoCloseable {

    private final String id = UUID.randomUUID().toString();

    /** Creates the container, and returns the path of its archive calls. */
    String mount(Volume volume) {
      helpers.add(id);
      engine.importEmptyImage(HELPER_IMAGE + id);
      ObjectNode request = JsonNodeFactory.instance.objectNode().put("Image", HELPER_IMAGE + id);
      request.putArray("Cmd").add("never-started");
      request.putObject("Labels").put(HELPER, id);
      request.putObject("HostConfig").put("NetworkMode", "none").putArray("Mounts").addObject().put("Type", "volume")
          .put("Source", volume.name()).put("Target", "/" + DATA).putObject("VolumeOptions").put("NoCopy", true);
      engine.create(HELPER + "-" + id, request);
      return "/containers/" + HELPER + "-" + id + "/archive";
    }

    @Override
    public void close() {
      removeHelper(id);
      helpers.remove(id);
    }
  }

  /** Asks each time and never guesses: with the wrong answer, files would get other owners or not reach the volume. */
  private boolean isPodman() {
    return engine.json("/version").path("Components").toString().contains("Podman");
  }

  /** Writes the files of a volume to the stream. */
  void read(Volume volume, VolumeStream.Writer stream) throws IOException {
    if (isPodman()) {
      readByTar(volume, stream);
      return;
    }
    try (Helper helper = new Helper();
        DockerHttpClient.Response archive = engine.open(helper.mount(volume) + "?path=/" + DATA)) {
      stream.archive(archive.getBody());
    }
  }

  /** Podman's archive call gives all files to one owner, so the machine's tar reads them. */
  private void readByTar(Volume volume, VolumeStream.Writer stream) throws IOException {
    Path directory = Path.of(volume.directory());
    if (engine.json("/info").path("SecurityOptions").toString().contains("rootless") || !directory.endsWith(DATA)) {
      throw new IOException("its Podman is rootless or keeps volumes in an unknown way, so files would lose their owners");
    }
    Process tar = new ProcessBuilder("tar", "--numeric-owner", "-C", directory.getParent().toString(), "-cf", "-", DATA).start();
    try (InputStream archive = tar.getInputStream()) {
      CompletableFuture<String> complaint = CompletableFuture.supplyAsync(
          () -> tar.errorReader().lines().filter(line -> !line.contains("socket ignored")).reduce((first, later) -> first)
              .orElse(""), Thread::startVirtualThread);
      stream.archive(archive);
      if (tar.onExit().join().exitValue() != 0) {
        throw new IOException("tar could not read all files: " + complaint.join());
      }
    } finally {
      tar.destroy();
    }
  }

  /** Unpacks an archive into an empty volume, and returns once it is on the disk. */
  void write(Volume volume, Pieces archive) throws IOException {
    // Docker sets the owner and mode of the volume itself only from above it. Podman would write into the container from there.
    String place = isPodman() ? "/" + DATA + "&rename=" + encoded("{\"" + DATA + "\":\".\"}") : "/";
    try (Helper helper = new Helper()) {
      put(helper.mount(volume) + "?copyUIDGID=false&path=" + place, archive);
    }
    SystemCalls.syncFileSystem(volume.directory());
  }

  /** Not by the library: an Engine whose disk is full answers before it has read all, and the library loses that answer. */
  private void put(String target, Pieces archive) throws IOException {
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(URI.create(engine.address()).getPath()))) {
      OutputStream request = Channels.newOutputStream(socket);
      boolean listens = send(request, "PUT " + target + " HTTP/1.1\r\nHost: engine\r\nConnection: close\r\n"
          + "Content-Type: application/x-tar\r\nTransfer-Encoding: chunked\r\n\r\n", new byte[0], "");
      boolean ended = false;
      while (listens && !ended) {
        byte[] piece = archive.next();
        ended = piece.length == 0;
        listens = send(request, Integer.toHexString(piece.length) + "\r\n", piece, "\r\n");
      }
      requireSuccess(Channels.newInputStream(socket));
      // The Engine may stop at the archive's own end, which comes before the checksum.
      while (!ended) {
        ended = archive.next().length == 0;
      }
    }
  }

  /** Returns false if the Engine no longer reads. */
  private static boolean send(OutputStream request, String before, byte[] bytes, String after) {
    try {
      request.write(before.getBytes(StandardCharsets.US_ASCII));
      request.write(bytes);
      request.write(after.getBytes(StandardCharsets.US_ASCII));
      return true;
    } catch (IOException closed) {
      return false;
    }
  }

  private static void requireSuccess(InputStream response) throws IOException {
    byte[] bytes = new byte[ANSWER_BYTES_MAX];
    int size = 0;
    try {
      for (int length; size < bytes.length && (length = response.read(bytes, size, bytes.length - size)) > 0; ) {
        size += length;
      }
    } catch (IOException reset) {
      log.debug("the Engine closed the connection before it had read all", reset);
    }
    String answer = new String(bytes, 0, size, StandardCharsets.UTF_8);
    if (!answer.startsWith("HTTP/1.1 200")) {
      Matcher message = MESSAGE.matcher(answer);
      throw new IOException(message.find() ? message.group(1) : "the Engine stopped while it wrote the volume");
    }
  }
}
