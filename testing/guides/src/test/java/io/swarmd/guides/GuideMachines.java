package io.swarmd.guides;

import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderDriver.Settings;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The machines of the guides: {@code m1}, {@code m2}, {@code m3}, {@code w1} and {@code w2} with the addresses 192.168.100.2 to
 * 192.168.100.6, and for some pages {@code m4} and {@code ca} with the next two. {@code swarmd} and {@code swarmctl} are
 * installed but not running, and {@code /mnt} is on a file server.
 */
final class GuideMachines implements AutoCloseable {

  static final List<String> MANAGERS = List.of("m1", "m2", "m3");
  static final List<String> WORKERS = List.of("w1", "w2");
  static final List<String> WITH_ENGINE = List.of("m1", "w1", "w2");
  private static final List<String> OTHERS = List.of("m4", "ca");
  /** Each machine has its own state, sockets and files. This process can reach the sockets. */
  private static final String OWN_FILES = "mount --bind \"$1\" /run && mount --bind \"$2\" /mnt "
      + "&& mount -t tmpfs tmpfs /var/lib && mount -t tmpfs tmpfs /var/log && mkdir /run/work /run/home "
      + "&& ln -s exec /run/docker";

  /** Scripts that replace programs of real machines, or that some pages need. Each explains its purpose. */
  private static final Path PROGRAMS = Path.of("src", "test", "machine").toAbsolutePath();
  /** A deploy may build images. */
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);
  private static final String RUNTIME = "privileged-runtime";
  /** Where the CSI plugin {@code folders-driver} listens, on the machine that starts it. */
  private static final Path DRIVER = Path.of("/run/swarmd-csi/folders/csi.sock");

  private final Folder folder;
  private final Lan lan;
  private final Map<String, Machine> machines = new LinkedHashMap<>();

  /** @param withEngine machines that run a Docker Engine, with an image called {@code tools} */
  GuideMachines(List<String> withEngine) throws IOException {
    folder = Folder.create();
    lan = new Lan(folder.path());
    Path installed = Path.of(System.getProperty("guides.package", new BuiltProgram("swarmd").root().toString()));
    install("swarmd", new BuiltProgram(installed, "swarmd").command());
    install("swarmctl", new BuiltProgram(installed, "swarmctl").command());
    // These quotes close those around the argument, so each machine expands its own name.
    install("folders-driver",
        FolderDriver.command(DRIVER, new FolderStore(Path.of("/mnt/storage")), Settings.of("'$(hostname)'")));
    MANAGERS.forEach(this::add);
    WORKERS.forEach(this::add);
    OTHERS.forEach(this::add);
    withEngine.parallelStream().forEach(name ->
        EngineImage.importInto(new Engine(machines.get(name), folder.path().resolve(name + ".run"),
            Engine.program("--add-runtime", RUNTIME + "=" + PROGRAMS.resolve(RUNTIME), "--default-runtime", RUNTIME))));
  }

  private void install(String program, List<String> command) throws IOException {
    Path file = folder.path().resolve(program);
    Files.writeString(file, "#!/bin/sh\nexec " + String.join(" ",
        command.stream().map(word -> "'" + word + "'").toList()) + " \"$@\"\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private void add(String name) {
    Machine machine = lan.machine(name);
    machine.run("sh", "-c", OWN_FILES, "sh", create(name + ".run").toString(), create("shared").toString()).orFail();
    machines.put(name, machine);
  }

  private Path create(String directory) {
    try {
      return Files.createDirectories(folder.path().resolve(directory));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Runs a command on a machine. Returns what a terminal would show. */
  String run(String machine, String command) throws IOException {
    if (!SwarmctlCall.isCall(command)) {
      return shell(machine, command);
    }
    Path run = folder.path().resolve(machine + ".run");
    shell(machine, SwarmctlCall.RECORD_CALLS + command);
    String words = Files.readString(run.resolve("words"));
    return new SwarmctlCall(words.substring(0, words.length() - 1).split("\0", -1), Files.readAllBytes(run.resolve("input")))
        .run(run);
  }

  private String shell(String machine, String command) {
    Machine its = machines.get(machine);
    if (its == null) {
      throw new IllegalArgumentException("there is no machine " + machine + ", only " + machines.keySet());
    }
    String line = "cd /run/work; export HOME=/run/home PATH=" + folder.path() + ":" + PROGRAMS + ":$PATH; " + command;
    return Output.of(its.command(List.of("bash", "-c", line)), new byte[0], COMMAND_TIMEOUT).text();
  }

  String address(String machine) {
    return lan.address(machines.get(machine));
  }

  @Override
  public void close() throws IOException {
    lan.close();
    folder.close();
  }
}
