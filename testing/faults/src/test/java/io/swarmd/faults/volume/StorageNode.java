package io.swarmd.faults.volume;

import io.swarmd.api.JoinTokens;
import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderDriver.Settings;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A worker on a machine of its own, whose tasks are processes, with a CSI plugin beside it. Not thread-safe. */
public final class StorageNode {

  /** The name of its CSI plugin. */
  public static final String DRIVER = "folders";

  private final String name;
  private final Lan lan;
  private final FolderStore store;
  private final Path sockets;
  private final Path directory;
  private Machine machine;
  private Daemon swarmd;
  private Daemon driver;

  private StorageNode(String name, Lan lan, FolderStore store, Path sockets, Path directory) {
    this.name = name;
    this.lan = lan;
    this.store = store;
    this.sockets = sockets;
    this.directory = directory;
    this.machine = lan.machine(name);
  }

  /**
   * Starts a node that joins a cluster.
   *
   * @param sockets a directory with a short path
   * @param logs a directory for its log files and state
   */
  public static StorageNode start(
      String name, Lan lan, FolderStore store, Path sockets, Path logs, String manager, JoinTokens tokens) {
    StorageNode node = new StorageNode(name, lan, store, sockets.resolve(name), logs.resolve(name));
    try {
      Files.createDirectories(node.sockets.resolve(DRIVER));
      Files.createDirectories(node.directory);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    node.startDriver();
    node.startSwarmd(List.of("--join-addr", manager, "--join-token", tokens.getWorker()));
    return node;
  }

  private void startDriver() {
    driver = machine.daemon(directory.resolve("driver.log"),
        FolderDriver.command(sockets.resolve(DRIVER).resolve("csi.sock"), store, Settings.of(name)));
  }

  private void startSwarmd(List<String> more) {
    List<String> command = new ArrayList<>(new BuiltProgram("swarmd").command());
    command.addAll(List.of("--state-dir", directory.resolve("state").toString(), "--listen-control-api",
        sockets.resolve("control.sock").toString(), "--listen-remote-api", lan.address(machine) + ":4242", "--hostname", name,
        "--executor", "process", "--data-path-addr", "none", "--csi-dir", sockets.toString()));
    command.addAll(more);
    swarmd = machine.daemon(directory.resolve("swarmd.log"), command);
  }

  public String name() {
    return name;
  }

  Daemon driver() {
    return driver;
  }

  Daemon swarmd() {
    return swarmd;
  }

  void restartDriver() {
    startDriver();
  }

  void restartSwarmd() {
    startSwarmd(List.of());
  }

  void unplug() {
    lan.unplug(machine);
  }

  void plug() {
    lan.plug(machine);
  }

  /** Ends all its processes and mounts at once. */
  void cutPower() {
    machine.close();
  }

  void restorePower() {
    machine = lan.restart(machine);
    startDriver();
    startSwarmd(List.of());
  }

  /** The driver's mounted volumes. */
  public List<String> mounted() {
    return machine.run("cat", "/proc/1/mountinfo").orFail().lines()
        .filter(line -> line.contains(store.volume("").getParent().getFileName() + "/id-")).toList();
  }
}
