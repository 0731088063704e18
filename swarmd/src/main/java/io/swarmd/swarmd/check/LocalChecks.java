package io.swarmd.swarmd.check;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineInfo;
import io.swarmd.agent.process.ProcessExecutor;
import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.model.route.HaproxyInstallation;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.kernel.linux.WireGuards;
import io.swarmd.network.names.standby.StandbyProcess;
import io.swarmd.swarmd.flags.Options;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The checks that need no other machine. */
final class LocalChecks {

  /** Where {@code swarmd-docker-socket on} has moved the Engine. */
  private static final Path MOVED_ENGINE = Path.of("/run/docker-engine.sock");
  private static final Path CONTROLLERS = Path.of("/sys/fs/cgroup/cgroup.controllers");
  private static final long MIB = 1 << 20;
  private static final long MIN_FREE_BYTES = 256 * MIB;
  private static final long LOW_SPACE_BYTES = 2048 * MIB;
  private static final int SYNCS = 9;
  private static final Duration SLOW_SYNC = Duration.ofMillis(100);

  private LocalChecks() {}

  static List<Finding> engine(Options options) {
    boolean isNamed = !options.configuredEngine.isEmpty();
    String address = !isNamed && Files.exists(MOVED_ENGINE) ? "unix://" + MOVED_ENGINE : options.engineAddress();
    if (Set.of("process", "hollow").contains(options.executor)) {
      return List.of(Finding.ok("Engine", "not used with --executor " + options.executor));
    }
    try (Engine engine = new Engine(address)) {
      EngineInfo.requirePing(engine);
      JsonNode version = engine.json("/version");
      boolean isPodman = EngineInfo.isPodman(engine);
      Finding found =
          Finding.ok("Engine", (isPodman ? "Podman " : "Docker ") + version.path("Version").asText() + " at " + address);
      if (isPodman || engine.json("/info").path("LiveRestoreEnabled").asBoolean()) {
        return List.of(found);
      }
      // swarmctl takes any warning about "Engine" for a missing one.
      return List.of(found, Finding.warn("Docker", "live-restore is off: restarting or upgrading Docker stops this node's tasks",
          "set \"live-restore\": true in /etc/docker/daemon.json, then: systemctl reload docker"));
    } catch (IllegalStateException away) {
      String fix = "install and start Docker or Podman, or name its socket with --engine-addr";
      return List.of(isNamed || options.executor.equals("docker")
          ? Finding.fail("Engine", "not reachable at " + address + ": this node cannot run tasks", fix)
          : Finding.warn("Engine", "not reachable at " + address + ": tasks run as processes, not in containers", fix));
    }
  }

  static List<Finding> kernel(Options options) {
    if (options.dataPath().isOff()) {
      return List.of(Finding.ok("kernel", "no networks are needed with --data-path-addr none"), limits());
    }
    List<Finding> found = new ArrayList<>(new LinuxKernel().capabilities().missing().stream().map(LocalChecks::missing).toList());
    if (found.isEmpty()) {
      found.add(Finding.ok("kernel", "Linux " + System.getProperty("os.version") + " has VXLAN, bridges and policy routing"));
      found.add(Finding.ok("nft", "nftables accepts rules"));
      found.add(standbyDns());
    }
    if (!options.tunnel.isOff()) {
      try {
        found.add(Finding.ok("WireGuard", "provided by " + WireGuards.ofThisMachine().name()));
      } catch (KernelException none) {
        found.add(Finding.warn("WireGuard", "unavailable: this node cannot encrypt task traffic", none.getMessage()));
      }
    }
    found.add(limits());
    return found;
  }

  private static Finding standbyDns() {
    return StandbyProcess.probe()
        .map(reason -> Finding.warn("DNS", "tasks cannot resolve names while swarmd restarts: " + reason,
            "install bash and util-linux"))
        .orElseGet(() -> Finding.ok("DNS", "a standby server can answer while swarmd restarts"));
  }

  private static Finding missing(String reason) {
    return reason.contains("nftables")
        ? Finding.fail("nft", reason, "install the package nftables, and use a kernel with nf_tables and nf_nat")
        : Finding.fail("kernel", reason, "use the kernel of a distribution; in a container, run it with --privileged");
  }

  private static Finding limits() {
    if (ProcessExecutor.canLimitMemory()) {
      return Finding.ok("limits", Files.exists(CONTROLLERS) ? "cgroup v2" : "cgroup v1");
    }
    return Finding.warn("limits", "control groups cannot limit memory here",
        "boot with cgroup_enable=memory; in a container, make /sys/fs/cgroup writable");
  }

  /** Only for a stopped node: otherwise swarmd itself holds the ports. */
  static List<Finding> freePorts(List<Port> ports) {
    List<Finding> taken = ports.stream().filter(port -> !isFree(port))
        .map(port -> port.unusable("ports", "another program uses",
            "'ss -lnp sport = " + port.number() + "' shows it; a Docker Engine releases it with 'docker swarm leave'")).toList();
    return taken.isEmpty() ? List.of(Finding.ok("ports", "free: " + ports.toString().replaceAll("[\\[\\]]", ""))) : taken;
  }

  private static boolean isFree(Port port) {
    try (var _ = port.tcp() ? new ServerSocket(port.number()) : new DatagramSocket(port.number())) {
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  static Finding haproxy(HaproxyInstallation found) {
    return found.isUsable() ? Finding.ok("HAProxy", "version " + found.version() + " can serve routes")
        : Finding.warn("HAProxy", found.shortfall("this machine"), found.fix());
  }

  static Finding clock() {
    return ProgramOutput.of(List.of("timedatectl", "show", "--value", "--property=NTPSynchronized")).map(String::strip)
        .map(answer -> answer.equals("yes") ? Finding.ok("clock", "synchronized")
            : Finding.warn("clock", "not synchronized: certificates and schedules depend on it",
                "install chrony or systemd-timesyncd, then: timedatectl set-ntp true"))
        .orElseGet(() -> Finding.ok("clock", "not checked: this machine has no timedatectl"));
  }

  static Finding disk(Path stateDirectory) {
    Path place = stateDirectory.toAbsolutePath();
    while (!Files.isDirectory(place)) {
      place = place.getParent();
    }
    try {
      FileStore store = Files.getFileStore(place);
      return disk(stateDirectory, store.type(), store.getUsableSpace(), syncTime(place));
    } catch (IOException unwritten) {
      return Finding.fail("disk", "cannot write to " + place + ": " + unwritten.getMessage(),
          "free up space there, or choose another --state-dir");
    }
  }

  static Finding disk(Path directory, String type, long freeBytes, Duration sync) {
    String text = "%d MiB free for %s; a write takes %d ms".formatted(freeBytes / MIB, directory, sync.toMillis());
    if (freeBytes < LOW_SPACE_BYTES) {
      return new Finding(freeBytes < MIN_FREE_BYTES ? Finding.Level.FAIL : Finding.Level.WARN, "disk", text,
          "keep 2 GiB free: a manager stops when its disk is full");
    }
    if (Set.of("tmpfs", "ramfs").contains(type)) {
      return Finding.warn("disk", directory + " is in memory: this node's state is lost on reboot", "put --state-dir on a disk");
    }
    return sync.compareTo(SLOW_SYNC) < 0 ? Finding.ok("disk", text)
        : Finding.warn("disk", text, "on a manager, put --state-dir on a faster disk: each change waits for such a write");
  }

  /** The median duration of a small synced write. */
  private static Duration syncTime(Path directory) throws IOException {
    List<Duration> times = new ArrayList<>();
    try (FileChannel file = FileChannel.open(Files.createTempFile(directory, ".check", ""), StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE)) {
      while (times.size() < SYNCS) {
        long start = System.nanoTime();
        file.write(ByteBuffer.allocate(4096));
        file.force(false);
        times.add(Duration.ofNanos(System.nanoTime() - start));
      }
    }
    return times.stream().sorted().toList().get(SYNCS / 2);
  }
}
