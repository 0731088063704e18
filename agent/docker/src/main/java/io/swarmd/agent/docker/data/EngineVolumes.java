package io.swarmd.agent.docker.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.transport.DockerHttpClient;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.VolumeListing;
import io.swarmd.http.HttpHead;
import io.swarmd.http.HttpMessages;
import io.swarmd.model.data.VolumeNames;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The volumes of an Engine on this machine. Their files are read and written on the disk, see {@link VolumeFiles}. Where this
 * process cannot do that, it uses the archive calls, on a container that never starts and whose image is empty. Calls block and
 * are thread-safe.
 */
final class EngineVolumes {

  static final String NOT_LOCAL = "the volume is on other storage, and only those on a node's own disk are copied";

  private static final Logger log = LoggerFactory.getLogger(EngineVolumes.class);
  /** The directory in archives. Engines keep a volume's files in one of this name. */
  static final String DATA = "_data";
  private static final String HELPER = "swarmd-volume-copy";
  private static final String HELPER_IMAGE = "localhost/" + HELPER + ":";
  private static final Set<String> NOT_RUNNING = Set.of("created", "configured", "exited", "stopped", "dead");
  /** An Engine with userns-remap keeps its data in a directory that is named after the ids. */
  private static final Pattern REMAPPED_ROOT = Pattern.compile(".*/([0-9]{1,10})\\.([0-9]{1,10})/?");

  private final Engine engine;
  /** The ids of the helpers that are in use. */
  private final Set<String> helpers = ConcurrentHashMap.newKeySet();

  /** @param isLocal false if a driver or its options put the files somewhere else than in the Engine's directory */
  record Volume(String name, String directory, String createdAt, Map<String, String> labels, boolean isLocal,
      Map<String, String> options) {}

  /** A container that mounts a volume. */
  record User(String id, String name, boolean isRunning, JsonNode labels) {

    boolean isTask() {
      return labels.has("com.docker.swarm.task.id");
    }

    /** Whether it is the task of a numbered slot. */
    boolean isReplica() {
      return labels.path("com.docker.swarm.task.name").asText().matches(".+\\.\\d+\\.\\w+");
    }
  }

  /** The chunks of an archive; an empty chunk marks the end. */
  interface Chunks {
    byte[] next() throws IOException;
  }

  EngineVolumes(Engine engine) {
    this.engine = engine;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  Optional<JsonNode> inspect(String name) {
    if (VolumeNames.isDirectory(name)) {
      return Optional.empty();
    }
    return EngineRefusal.ifFound(() -> engine.json("/volumes/" + encoded(name)));
  }

  Optional<Volume> find(String name) {
    return inspect(name).map(found -> {
      boolean hasLocalDriver = found.path("Driver").asText().equals("local");
      return new Volume(name, found.path("Mountpoint").asText(), found.path("CreatedAt").asText(), texts(found.path("Labels")),
          hasLocalDriver && !found.path("Options").has("device"), hasLocalDriver ? texts(found.path("Options")) : Map.of());
    });
  }

  private static Map<String, String> texts(JsonNode object) {
    Map<String, String> texts = new TreeMap<>();
    object.properties().forEach(property -> texts.put(property.getKey(), property.getValue().asText()));
    return texts;
  }

  /** Returns the existing volume, with its own labels, if there is one. */
  Volume create(String name, Map<String, String> labels) {
    // Podman before 5.2 gives a volume to the user of its first container, unless the volume was created with an owner.
    return create(name, labels, isPodman() ? Map.of("o", "uid=0") : Map.of());
  }

  Volume create(String name, Map<String, String> labels, Map<String, String> options) {
    engine.ask(client ->
        client.createVolumeCmd().withName(name).withDriver("local").withDriverOpts(options).withLabels(labels).exec());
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
   * Removes a volume.
   *
   * @param removable matches the exited containers that may be removed too
   * @param description names the volume in the error
   */
  void remove(String name, Predicate<User> removable, String description) {
    List<User> users = users(name);
    users.stream().filter(user -> user.isRunning() || !removable.test(user)).findFirst().ifPresent(user -> {
      throw new IllegalStateException("container " + user.name() + " uses " + description
          + " on this node: remove that container");
    });
    removeHelpers();
    users.forEach(user -> removeIfExists(client -> client.removeContainerCmd(user.id()).withRemoveVolumes(false).exec()));
    removeIfExists(client -> client.removeVolumeCmd(name).exec());
  }

  private void removeIfExists(Function<DockerClient, Void> removal) {
    EngineRefusal.ifFound(() -> engine.ask(removal));
  }

  /** Removes helpers left by an earlier process or an Engine outage. */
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
      removeIfExists(client -> client.removeContainerCmd(HELPER + "-" + id).exec());
      removeIfExists(client -> client.removeImageCmd(HELPER_IMAGE + id).exec());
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

  /** Always queries the Engine: a wrong guess would change file owners or write outside the volume. */
  private boolean isPodman() {
    return engine.json("/version").path("Components").toString().contains("Podman");
  }

  /** Empty if only the Engine can work on the files. A rootless one has a mapping of ids that is not known here. */
  private Optional<VolumeFiles> files(Volume volume, JsonNode info) throws IOException {
    Path directory = Path.of(volume.directory());
    if (hasOption(info, "rootless") || !directory.endsWith(DATA) || !VolumeFiles.canUse(directory)) {
      return Optional.empty();
    }
    if (!hasOption(info, "userns")) {
      return Optional.of(new VolumeFiles(directory, Optional.empty()));
    }
    Matcher ids = REMAPPED_ROOT.matcher(info.path("DockerRootDir").asText());
    return !ids.matches() ? Optional.empty() : Optional.of(new VolumeFiles(directory,
        Optional.of(new VolumeFiles.Remap(Long.parseLong(ids.group(1)), Long.parseLong(ids.group(2))))));
  }

  private static boolean hasOption(JsonNode info, String name) {
    return info.path("SecurityOptions").valueStream().anyMatch(option -> option.asText().startsWith("name=" + name));
  }

  /** Writes a volume's files to the stream. Returns their listing, unless only the Engine can access them. */
  Optional<VolumeListing> read(Volume volume, VolumeStream.Writer stream) throws IOException {
    JsonNode info = engine.json("/info");
    Optional<VolumeFiles> own = files(volume, info);
    if (own.isPresent()) {
      try (VolumeFiles files = own.get()) {
        // First, as it finds an unreadable directory before anything is sent.
        VolumeListing listing = files.list();
        files.read(stream);
        return Optional.of(listing);
      }
    }
    if (isPodman() || hasOption(info, "userns")) {
      throw new IOException("files would lose their owners: with Podman or userns-remap, swarmd must run as root on the machine, "
          + "with GNU tar and find, and Podman must not be rootless");
    }
    try (Helper helper = new Helper();
        DockerHttpClient.Response archive = engine.open(helper.mount(volume) + "?path=/" + DATA)) {
      if (!stream.archive(archive.getBody())) {
        throw new IOException("the Engine stopped while it read the volume");
      }
    }
    return Optional.empty();
  }

  /**
   * Unpacks an archive into an empty volume and returns once it is on disk.
   *
   * @param sent the sender's listing; read after the archive ends
   */
  void write(Volume volume, Chunks archive, Supplier<Optional<VolumeListing>> sent) throws IOException {
    Optional<VolumeFiles> own = files(volume, engine.json("/info"));
    if (own.isPresent()) {
      try (VolumeFiles files = own.get()) {
        files.write(archive);
        if (sent.get().isPresent()) {
          requireSame(sent.get().get(), files.list());
        }
      }
    } else {
      // Docker sets the volume root's owner and mode only when extracting from its parent. There, Podman would write into the
      // container.
      String destination = isPodman() ? "/" + DATA + "&rename=" + encoded("{\"" + DATA + "\":\".\"}") : "/";
      try (Helper helper = new Helper()) {
        put(helper.mount(volume) + "?copyUIDGID=false&path=" + destination, archive);
      }
    }
    SystemCalls.syncFileSystem(volume.directory());
  }

  static void requireSame(VolumeListing sent, VolumeListing arrived) throws IOException {
    if (!sent.equals(arrived)) {
      throw new IOException("the copy differs from the original" + (sent.getEntries() == arrived.getEntries()
          ? " in a name, an owner, a mode or a size"
          : ": it has " + arrived.getEntries() + " of " + sent.getEntries() + " files"));
    }
  }

  /** Bypasses the client library, which loses the early response of an Engine whose disk is full. */
  private void put(String target, Chunks archive) throws IOException {
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(engine.socket()))) {
      OutputStream request = Channels.newOutputStream(socket);
      boolean listens = send(request, HttpHead.request("PUT", target).with("Host", "engine").with("Connection", "close")
          .with("Content-Type", "application/x-tar").with("Transfer-Encoding", "chunked").encode());
      boolean ended = false;
      while (listens && !ended) {
        byte[] piece = archive.next();
        ended = piece.length == 0;
        listens = send(request, HttpHead.chunk(piece, piece.length));
      }
      requireSuccess(Channels.newInputStream(socket));
      // The Engine may stop at the archive's own end, which comes before the checksum.
      while (!ended) {
        ended = archive.next().length == 0;
      }
    }
  }

  /** Returns false if the Engine no longer reads. */
  private static boolean send(OutputStream request, byte[] bytes) {
    try {
      request.write(bytes);
      return true;
    } catch (IOException closed) {
      return false;
    }
  }

  private static void requireSuccess(InputStream response) throws IOException {
    String stopped = "the Engine stopped while it wrote the volume";
    HttpMessages.Message answer = HttpMessages.responses(response).next().orElseThrow(() -> new IOException(stopped));
    if (answer.status() != 200) {
      throw new IOException(new ObjectMapper().readTree(answer.body().array()).path("message").asText(stopped));
    }
  }
}
