package io.swarmd.agent.process;

import io.swarmd.agent.exec.DeviceFiles;
import io.swarmd.agent.exec.FreeSpace;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.agent.system.NativeFunction;
import io.swarmd.agent.usage.KernelFiles;
import io.swarmd.agent.usage.ProcessMeters;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.volume.ClusterMount;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;

/**
 * Runs tasks of the image {@code host} as processes of this machine; root is not required. Needs Linux with {@code sh} and
 * {@code setsid}, and for tasks with a user {@code setpriv} and root.
 *
 * <p>All records are in one directory, with a subdirectory for each task. Processes survive the agent; the next executor on the
 * same directory adopts them. For a node that does not come back, {@code sh end-tasks.sh} in that directory stops them.
 */
public final class ProcessExecutor implements TaskExecutor {

  private static final Logger log = LoggerFactory.getLogger(ProcessExecutor.class);
  private static final List<String> SCRIPTS = List.of("supervise.sh", "end-tasks.sh");
  private static final List<String> NEEDED = List.of("sh", "setsid", "env", "mkdir", "mv");
  private static final Pattern SAFE_ID = Pattern.compile("\\w[\\w.-]*");
  private static final Path CGROUPS = Path.of("/sys/fs/cgroup");
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

  private final Path directory;
  private final Executor blocking;
  private final ProcessExecutorContext context;
  private final FreeSpace free = new FreeSpace();
  /** The node as known to the managers, once received; used to fill in templates. */
  private volatile NodeDescription description = machine();

  private ProcessExecutor(
      Path directory, Executor blocking, Cgroups cgroups, Namespaces namespaces, Optional<TaskNetworks> networks) {
    this.directory = directory;
    this.blocking = blocking;
    this.context = new ProcessExecutorContext(directory.resolve("supervise.sh"), blocking, cgroups, namespaces,
        ProcessTable.bootId(), MachineDescription.hostname(), networks.filter(given -> namespaces.available()),
        new ProcessMeters(KernelFiles.OF_MACHINE));
  }

  /** Creates an executor whose tasks all use the machine's network. */
  public static ProcessExecutor open(Path directory) throws IOException {
    return open(directory, Optional.empty());
  }

  /**
   * Creates an executor on a directory, and the directory if it does not exist.
   *
   * @param networks provides the networks of tasks that need their own; empty if this node supports none
   * @throws IOException if the directory is not writable
   * @throws IllegalStateException naming what this machine lacks to run processes
   */
  public static ProcessExecutor open(Path directory, Optional<TaskNetworks> networks) throws IOException {
    for (String command : NEEDED) {
      if (Programs.find(command, Programs.DEFAULT_PATH).isEmpty()) {
        throw new IllegalStateException("the process executor needs the command " + command + " on this machine");
      }
    }
    InheritedSignals.resetForChildren();
    Path absolute = directory.toAbsolutePath();
    Files.createDirectories(
        absolute, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    for (String script : SCRIPTS) {
      install(script, absolute);
    }
    Cgroups cgroups = Signals.isRoot() ? Cgroups.at(CGROUPS) : new Cgroups.None();
    return new ProcessExecutor(
        absolute, Executors.newVirtualThreadPerTaskExecutor(), cgroups, Namespaces.ofThisMachine(), networks);
  }

  private static void install(String script, Path directory) throws IOException {
    Path draft = directory.resolve(script + ".new");
    try (InputStream source = ProcessExecutor.class.getResourceAsStream(script)) {
      Files.copy(source, draft, StandardCopyOption.REPLACE_EXISTING);
    }
    Files.move(draft, directory.resolve(script), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public CompletableFuture<NodeDescription> describe() {
    return CompletableFuture.supplyAsync(() -> free.addTo(machine(), directory), blocking);
  }

  private static NodeDescription machine() {
    try {
      int cpus = Runtime.getRuntime().availableProcessors();
      NodeDescription.Builder node = MachineDescription.of("process", "process", cpus, ProcessTable.memoryBytes()).toBuilder()
          .setHostname(MachineDescription.hostname());
      List<String> files = DeviceFiles.in(DeviceFiles.DEV);
      new NodeDevices(Optional.of(files), Optional.empty(), false,
          NodeDevices.gpusOfDrivers(DeviceFiles.withoutOtherGraphics(files, Path.of("/")))).addTo(node);
      return node.build();
    } catch (IOException failure) {
      throw new IllegalStateException("this machine cannot be described: " + failure.getMessage(), failure);
    }
  }

  @Override
  public void configure(Node node) {
    if (node.hasDescription()) {
      description = node.getDescription();
    }
  }

  @Override
  public TaskController controller(Task task, TaskDependencies dependencies) {
    if (!SAFE_ID.matcher(task.getId()).matches()) {
      throw new IllegalArgumentException("task id \"" + task.getId() + "\" cannot be the name of a directory");
    }
    NodeDescription node = description;
    ProcessSpec spec = ProcessSpec.of(task, node, context.namespaces(),
        context.networks().filter(networks -> networks.isNeededBy(task)).isPresent());
    PayloadTemplates payloads =
        new PayloadTemplates(spec.task(), node, dependencies::secret, dependencies::config);
    return new ProcessController(spec, new TaskDirectory(directory.resolve(task.getId())), payloads,
        new VolumeBinds(ClusterMount.of(spec.task()), dependencies::volume), context);
  }

  @Override
  public void sweep(Set<String> knownTaskIds) {
    try (Stream<Path> entries = Files.list(directory)) {
      entries.filter(Files::isDirectory)
          .filter(task -> !knownTaskIds.contains(task.getFileName().toString()))
          .forEach(task -> blocking.execute(() -> removeForgotten(new TaskDirectory(task))));
      Set<String> known = Set.copyOf(knownTaskIds);
      Instant opened = Files.getLastModifiedTime(context.supervisor()).toInstant();
      blocking.execute(() -> context.cgroups().deleteAbandoned(known, opened.minus(ABANDONED_AFTER)));
    } catch (IOException failure) {
      log.error("records of earlier tasks in {} cannot be read: {}", directory, failure.getMessage());
    }
  }

  /** Whether a directory has records of tasks, which may still run. */
  public static boolean hasTasks(Path directory) {
    return Stream.ofNullable(directory.toFile().listFiles(File::isDirectory)).anyMatch(tasks -> tasks.length > 0);
  }

  /** Stops and deletes all tasks that an earlier daemon left, and waits for that. */
  public void removeAll() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      entries.filter(Files::isDirectory)
          .map(task -> CompletableFuture.runAsync(() -> removeForgotten(new TaskDirectory(task)), blocking)).toList()
          .forEach(CompletableFuture::join);
    }
  }

  /** Whether this process can limit the memory of tasks. */
  public static boolean canLimitMemory() {
    return Signals.isRoot() && Cgroups.at(CGROUPS).controllers().contains("memory");
  }

  /** Stops and deletes a task whose removal was interrupted. */
  private void removeForgotten(TaskDirectory task) {
    try {
      new ProcessStopper(task, context.bootId()).stop(Signals.TERM, ShownTask.GRACE);
      String id = task.path().getFileName().toString();
      context.cgroups().delete(id);
      PrivateFiles.unstage(id);
      task.delete();
    } catch (IOException | InterruptedException | RuntimeException failure) {
      log.error("the processes of unknown task {} may still run: {}", task.path().getFileName(), failure.toString());
    }
  }

  /**
   * Signals that this process was started to ignore, as shells do for background commands. Child processes inherit this, and a
   * shell cannot undo it: such a task would never receive its stop signal.
   */
  static final class InheritedSignals {

    private static final List<String> STOP_SIGNALS = List.of("INT", "HUP");
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final String IGNORED = "SigIgn:";
    /** What C calls SIG_DFL. */
    private static final long DEFAULT = 0;

    private InheritedSignals() {}

    /**
     * Replaces the ignored signals by a handler that does nothing, which the kernel resets when another program starts.
     *
     * @throws IOException if the kernel does not report which signals are ignored
     */
    static void resetForChildren() throws IOException {
      long ignored = Files.readAllLines(STATUS).stream().filter(line -> line.startsWith(IGNORED))
          .mapToLong(line -> Long.parseUnsignedLong(line.substring(IGNORED.length()).strip(), 16)).findFirst().orElse(0);
      for (String name : STOP_SIGNALS) {
        int number = Signals.number(name);
        if ((ignored >> (number - 1) & 1) == 1) {
          new NativeFunction("signal").call(number, DEFAULT); // the JVM installs no handler for an ignored signal
          Signal.handle(new Signal(name), signal -> { });
        }
      }
    }
  }
}
