package io.swarmd.testtools.engine;

import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A test machine made of Linux namespaces. It has its own network, host name, mounts, processes and named network namespaces, and
 * uses the files of the real machine. Its first process reads from this process: when this process ends, for whatever reason, the
 * kernel ends all processes of the test machine and removes its network. Name lookups there fail at once, so that nothing waits
 * for a registry.
 */
public final class Machine implements AutoCloseable {

  private static final int STOP_SECONDS = 30;
  private static final String FIRST_PROCESS = """
      set -e
      hostname "$1"
      ip link set lo up
      mount --bind "$2" /etc/resolv.conf
      mkdir -p /run/netns /run/docker/plugins
      mount -t tmpfs tmpfs /run/netns
      # For each missing volume, an Engine would wait 15 s for the plugins whose sockets other machines have left.
      mount -t tmpfs tmpfs /run/docker/plugins
      echo ready
      read end || true
      """;

  private final String name;
  private final Process unshare;
  private final long firstProcess;

  private Machine(String name, Process unshare) {
    this.name = name;
    this.unshare = unshare;
    this.firstProcess = unshare.children().findFirst().orElseThrow().pid();
  }

  /** @param directory where the machine may create a file */
  public static Machine start(String name, Path directory) {
    try {
      Path resolver = Files.writeString(Files.createDirectories(directory).resolve(name + ".resolv"),
          "nameserver 127.0.0.1\n");
      Process unshare = new ProcessBuilder("unshare", "--net", "--uts", "--mount", "--pid", "--fork", "--kill-child",
          "--mount-proc", "bash", "-c", FIRST_PROCESS, "machine", name, resolver.toString())
          .redirectError(directory.resolve(name + ".errors").toFile()).start();
      if (!"ready".equals(unshare.inputReader().readLine())) {
        throw new IOException("no machine: " + Files.readString(directory.resolve(name + ".errors")));
      }
      return new Machine(name, unshare);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Skips the running test if this system cannot create such machines with Engines. */
  public static void needPrograms() {
    Tools.need(Tools.ROOT, "dockerd", "docker", "containerd", "ip", "nsenter", "unshare", "bash");
  }

  public String name() {
    return name;
  }

  /** The pid of the machine's first process, as seen by this process. */
  long firstProcess() {
    return firstProcess;
  }

  /** Prepares a command to run on the machine, without the proxy settings of this process. */
  public ProcessBuilder command(List<String> command) {
    List<String> whole = new ArrayList<>(List.of("nsenter", "--target", Long.toString(firstProcess), "--net", "--uts",
        "--mount", "--pid"));
    whole.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(whole);
    builder.environment().keySet().removeIf(key -> key.toLowerCase().endsWith("_proxy"));
    return builder;
  }

  /** The words before a command that is to use the machine's network alone. The program has the pid of the process started. */
  public List<String> inNetwork() {
    return List.of("nsenter", "--target", Long.toString(firstProcess), "--net");
  }

  public Output run(String... command) {
    return Output.of(command(List.of(command)));
  }

  /** Starts a long-running program that writes its output to a file. */
  public Daemon daemon(Path log, List<String> command) {
    try {
      return new Daemon(command(command).redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * Connects the machine to the one that this process runs on. Both addresses are in the same /24. The connection ends with the
   * test machine.
   */
  public void plugInto(String here, String there) {
    String cable = "sw" + firstProcess;
    ip("link", "add", cable, "type", "veth", "peer", "name", "eth0", "netns", Long.toString(firstProcess));
    // A route to the whole subnet would cut this machine off from real hosts in it.
    ip("address", "add", here + "/24", "dev", cable, "noprefixroute");
    ip("link", "set", cable, "up");
    ip("route", "add", there, "dev", cable, "src", here);
    useCable(there, here);
  }

  /** Configures the machine's end of the connection: sets its address and its default gateway. */
  void useCable(String own, String gateway) {
    run("ip", "address", "add", own + "/24", "dev", "eth0").orFail();
    run("ip", "link", "set", "eth0", "up").orFail();
    run("ip", "route", "add", "default", "via", gateway).orFail();
  }

  private static void ip(String... arguments) {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(arguments));
    Output.of(new ProcessBuilder(command)).orFail();
  }

  /** Ends all processes on the machine at once, like a power failure. */
  @Override
  public void close() {
    try {
      unshare.getOutputStream().close();
      if (!unshare.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        unshare.destroyForcibly();
      }
    } catch (IOException gone) {
      unshare.destroyForcibly();
    } catch (InterruptedException interrupted) {
      unshare.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
