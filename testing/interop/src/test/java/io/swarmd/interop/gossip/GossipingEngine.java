package io.swarmd.interop.gossip;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An Engine with its own swarm and a container on a network. This machine is at the other end of its link. */
final class GossipingEngine implements AutoCloseable {

  static final String LOCAL_ADDRESS = "192.168.113.129";
  static final String ENGINE_ADDRESS = "192.168.113.130";
  static final String CONTAINER = "guest";
  static final String CONTAINER_ADDRESS = "10.9.0.77";
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern KEYS = Pattern.compile("New memberlist node .* Keys:\\[\\[([0-9 ]+)] \\[([0-9 ]+)] "
      + "\\[([0-9 ]+)]]");

  private final Folder directory = Folder.create();
  private final Machine machine;
  final Engine engine;
  final String network;

  GossipingEngine() throws IOException {
    machine = Machine.start("gossip", directory.path());
    machine.plugInto(LOCAL_ADDRESS, ENGINE_ADDRESS);
    engine = new Engine(machine, directory.path().resolve("engine"));
    EngineImage.importInto(engine);
    engine.docker("swarm", "init", "--advertise-addr", ENGINE_ADDRESS, "--listen-addr", ENGINE_ADDRESS + ":2377").orFail();
    network = engine.docker("network", "create", "--driver", "overlay", "--attachable", "--subnet", "10.9.0.0/24", "mixed")
        .orFail();
    startContainer();
  }

  /** Retries, because a busy Engine may fail the first time. */
  void startContainer() {
    await().atMost(TIMEOUT).until(() -> {
      engine.docker("rm", "--force", CONTAINER);
      return engine.docker("run", "--detach", "--name", CONTAINER, "--network", "mixed", "--ip", CONTAINER_ADDRESS,
          EngineImage.NAME, "sleep", "10000").succeeded();
    });
  }

  /** Reads the keys from the Engine's log. The first one encrypts. */
  GossipKeys keys() throws IOException {
    Matcher keys = KEYS.matcher(Files.readString(engine.log()));
    List<ByteString> ring = new ArrayList<>();
    while (keys.find()) {
      ring = new ArrayList<>(List.of(key(keys.group(1)), key(keys.group(2)), key(keys.group(3))));
    }
    return new GossipKeys(ring);
  }

  private static ByteString key(String numbers) {
    String[] words = numbers.split(" ");
    byte[] key = new byte[words.length];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) Integer.parseInt(words[i]);
    }
    return ByteString.copyFrom(key);
  }

  /** The addresses to which a name resolves in the container. */
  List<String> lookUp(String name) {
    return engine.in(CONTAINER, "getent ahostsv4 " + name + " | cat").text().lines().map(line -> line.split(" ")[0]).distinct()
        .toList();
  }

  String log() {
    try {
      return Files.readString(engine.log());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() throws IOException {
    machine.close();
    directory.close();
  }
}
