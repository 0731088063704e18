package io.swarmd.interop.podman;

import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.CgroupRemains;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Podman on a test machine, with its own files, and its service at the usual address. */
public final class Podman {

  private static final String SOCKET = "/run/podman/podman.sock";

  /**
   * A machine gets an empty /run and /dev/shm, where Podman has its locks, whenever it is switched on. There is one hierarchy of
   * control groups, as Podman wants it.
   */
  private static final String SWITCHED_ON = """
      mount -t tmpfs -o noexec tmpfs /run
      mount -t tmpfs tmpfs /dev/shm
      mkdir -p /run/netns /run/lock /run/podman
      umount /sys/fs/cgroup/unified 2> /dev/null || true
      """;

  private final Machine machine;
  private final Path directory;
  private Daemon service;

  /** Starts the service on a machine that was switched on. */
  public Podman(Machine machine, Path directory) {
    this.machine = machine;
    this.directory = directory;
    CgroupRemains.remove("libpod_parent");
    machine.run("bash", "-e", "-c", SWITCHED_ON).orFail();
    try {
      boolean isNew = Files.notExists(directory);
      Files.createDirectories(directory);
      // Without systemd and its log; test systems may not allow higher limits than these.
      Files.writeString(settings(), """
          [containers]
          log_driver = "k8s-file"
          default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
          [engine]
          cgroup_manager = "cgroupfs"
          events_logger = "file"
          [network]
          network_backend = "netavark"
          network_config_dir = "%s/networks"
          default_subnet = "10.219.88.0/24"
          """.formatted(directory));
      start();
      if (isNew) {
        Output.of(machine.command(List.of("docker", "-H", "unix://" + SOCKET, "import", "-", EngineImage.NAME)),
            EngineImage.archive()).orFail();
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private Path settings() {
    return directory.resolve("containers.conf");
  }

  private List<String> command(String... words) {
    List<String> command = new ArrayList<>(List.of("env", "CONTAINERS_CONF=" + settings(), "podman", "--root",
        directory.resolve("root").toString(), "--runroot", "/run/containers"));
    command.addAll(List.of(words));
    return command;
  }

  /** Starts the service. Containers keep running without it. */
  void start() {
    service = machine.daemon(directory.resolve("log"), command("system", "service", "--time=0", "unix://" + SOCKET));
    awaitResponse();
  }

  /** Uses systemd's socket activation, which starts the service on demand, and again after it has exited. */
  void startOnDemand(int idleSeconds) {
    machine.run("rm", "-f", SOCKET).orFail();
    List<String> command = new ArrayList<>(List.of("bash", "-c", "while :; do systemd-socket-activate -l " + SOCKET
        + " \"$@\"; done", "podman.socket"));
    command.addAll(command("system", "service", "--time=" + idleSeconds));
    service = machine.daemon(directory.resolve("log"), command);
    awaitResponse();
  }

  private void awaitResponse() {
    await("Podman answers").atMost(Swarm.PATIENCE).until(() -> docker("version").succeeded());
  }

  void stop() {
    service.stop();
  }

  public Output run(String... words) {
    return machine.run(command(words).toArray(String[]::new));
  }

  /** Runs a docker command with this Podman. */
  Output docker(String... words) {
    List<String> command = new ArrayList<>(List.of("docker", "-H", "unix://" + SOCKET));
    command.addAll(List.of(words));
    return machine.run(command.toArray(String[]::new));
  }

  /** Runs a shell line in the only container of a service on this machine. */
  Output in(String service, String line) {
    return docker("exec", container(service), "sh", "-c", line);
  }

  String container(String service) {
    return docker("ps", "-q", "--filter", "label=com.docker.swarm.service.name=" + service).orFail();
  }
}
