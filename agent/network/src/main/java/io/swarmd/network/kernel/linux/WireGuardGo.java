package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NamespaceGone;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.tunnel.TunnelDevice;
import io.swarmd.network.tunnel.WireGuard;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a wireguard-go for each interface, which continues without swarmd. The interface disappears when it ends. A new one begins
 * to receive up to a second after it was opened, because wireguard-go checks once a second whether its interface is up.
 *
 * @param program the file of wireguard-go
 */
record WireGuardGo(Path program) implements WireGuard {

  private static final String NAME = "wireguard-go";
  private static final String KIND = "tun";
  private static final long EXIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  static Optional<WireGuardGo> find() {
    return Programs.find(NAME).map(WireGuardGo::new);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public TunnelDevice open(NetworkNamespace own, NetworkNamespace inside, String link, int port) {
    LinuxNamespace here = (LinuxNamespace) own;
    LinuxNamespace there = (LinuxNamespace) inside;
    String initialName = initialName(there, link);
    if (TunnelLinks.exists(here, there, link, KIND) && WireGuardGoTunnel.isServed(initialName)) {
      return WireGuardGoTunnel.of(initialName, port);
    }
    remove(inside, link);
    requireFree(own, port);
    start(here, initialName);
    try {
      // The program finds its interface by name during startup, so the interface is moved after the first response.
      TunnelDevice tunnel = WireGuardGoTunnel.of(initialName, port);
      move(here, initialName, there, link);
      return tunnel;
    } catch (RuntimeException failed) {
      remove(inside, link);
      throw failed;
    }
  }

  @Override
  public void remove(NetworkNamespace inside, String link) {
    LinuxNamespace there = (LinuxNamespace) inside;
    String initialName = initialName(there, link);
    ProcessHandle.allProcesses().filter(process -> serves(process, initialName)).forEach(process -> {
      process.destroyForcibly();
      awaitExit(process);
    });
    WireGuardGoTunnel.removeSocket(initialName);
    there.deleteLink(link);
  }

  /**
   * Returns the interface's initial name in the node's namespace, which also names the program's socket. Nodes on one machine may
   * share these, so it is derived from the target namespace and the final name.
   */
  static String initialName(LinuxNamespace inside, String link) {
    String hash = UUID.nameUUIDFromBytes((inside.identity() + "/" + link).getBytes(StandardCharsets.UTF_8)).toString();
    return "wg-" + hash.substring(hash.lastIndexOf('-') + 1);
  }

  private static void requireFree(NetworkNamespace own, int port) {
    try {
      own.datagram(new InetSocketAddress("0.0.0.0", port)).close();
    } catch (NamespaceGone gone) {
      throw gone;
    } catch (KernelException | IOException taken) {
      throw WireGuards.portInUse(port);
    }
  }

  /** Starts the program in its own session. It is ready when this returns. */
  void start(LinuxNamespace own, String initialName) {
    List<String> command = new ArrayList<>(List.of("setsid"));
    if (!own.isOwn()) {
      command.addAll(List.of("nsenter", "--net=" + own.path()));
    }
    command.addAll(List.of(program.toString(), initialName));
    ProcessBuilder builder = new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true)
        .redirectInput(new File("/dev/null"));
    builder.environment().clear();
    builder.environment().put("PATH", Programs.PATH);
    try {
      // The process exits once its child serves the interface. The child does not inherit its output.
      Process process = builder.start();
      List<String> output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().toList();
      if (process.onExit().join().exitValue() != 0) {
        throw new KernelException(NAME + " does not start: " + (output.isEmpty() ? "it gives no reason" : output.getLast()), 0);
      }
    } catch (IOException failed) {
      throw new KernelException("cannot run " + NAME + ": " + failed.getMessage(), 0);
    }
  }

  /** Moves the interface to another namespace and brings it up. */
  private static void move(LinuxNamespace own, String initialName, LinuxNamespace inside, String link) {
    Exchange.Response response = own.withLinks((ownLinks, ownFile) -> inside.withLinks((links, file) ->
        ownLinks.get(TunnelLinks.up(ownLinks, initialName, own).attribute(NewLinks.IFLA_NET_NS_FD, file)
            .attribute(Links.IFLA_IFNAME, link), data -> { })));
    response.check("move the interface of " + NAME + " as " + link);
  }

  private static boolean serves(ProcessHandle process, String initialName) {
    return process.info().arguments().filter(arguments -> arguments.length == 1 && arguments[0].equals(initialName)).isPresent();
  }

  /** Waits until a process has released its interface and port. */
  private static void awaitExit(ProcessHandle process) {
    long start = System.nanoTime();
    while (!hasExited(process)) {
      if (System.nanoTime() - start > EXIT_TIMEOUT_NANOS) {
        throw new KernelException(NAME + " with process id " + process.pid() + " does not exit", 0);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  /** A process loses its arguments first, and its files with its last thread. It stays a zombie if nobody waits for it. */
  private static boolean hasExited(ProcessHandle process) {
    try {
      String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"), StandardCharsets.ISO_8859_1);
      return !process.isAlive() || (status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n"));
    } catch (IOException gone) {
      return true;
    }
  }
}
