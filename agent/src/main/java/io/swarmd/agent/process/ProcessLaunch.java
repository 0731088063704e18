package io.swarmd.agent.process;

import io.swarmd.agent.access.CommandNotFound;
import io.swarmd.agent.health.HealthCheck;
import io.swarmd.agent.usage.KernelFiles;
import io.swarmd.agent.usage.MemoryCapacity;
import io.swarmd.model.defaults.SafeDefaults;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.oneoff.OneOff;
import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the process of a task once: resolves the program, user and directory of its spec on this machine, and writes its script.
 */
final class ProcessLaunch {

  private static final Logger log = LoggerFactory.getLogger(ProcessLaunch.class);

  private final String taskId;
  private final ProcessSpec spec;
  private final TaskDirectory directory;
  private final ProcessExecutorContext context;
  private final ProcessNetworkSetup network;
  private final VolumeBinds volumes;

  ProcessLaunch(String taskId, ProcessSpec spec, TaskDirectory directory, ProcessExecutorContext context,
      ProcessNetworkSetup network, VolumeBinds volumes) {
    this.taskId = taskId;
    this.spec = spec;
    this.directory = directory;
    this.context = context;
    this.network = network;
    this.volumes = volumes;
  }

  /**
   * Writes the launch script; may be called again.
   *
   * @throws IllegalArgumentException if the command, directory or user does not exist on this machine
   */
  void write() throws IOException {
    List<Path> limiting = cgroups();
    List<String> settling = new ArrayList<>();
    SafeDefaults.oomScore(spec.task(), () -> MemoryCapacity.ofMachine(KernelFiles.OF_MACHINE))
        .ifPresent(score -> settling.add("echo " + score + " 2>/dev/null >/proc/self/oom_score_adj"));
    List<Path> counting =
        context.cgroups().createForCounters(taskId).stream().filter(group -> !limiting.contains(group)).toList();
    if (context.namespaces().available()) {
      settling.add(network.mounts(directory).mountLine(directory));
      settling.addAll(Namespaces.setHostname(spec.hostname()));
      settling.addAll(spec.files().mountLines(taskId));
      settling.addAll(volumes.mountLines());
    }
    List<String> command = spec.command();
    if (OneOff.is(spec.task())) {
      // The task only holds the place. Its command runs beside it, where it can have input and a terminal.
      command = List.of(program("sleep", Programs.DEFAULT_PATH), Integer.toString(Integer.MAX_VALUE));
      settling.add("echo >" + LaunchScript.quoted(directory.settled().toString()));
    }
    LaunchScript script = new LaunchScript(
        context.namespaces(), network.enterCommand(), counting, limiting, settling, workingDirectory(), spec.stopSignal(),
        asUser(command));
    directory.write(script.outer(directory),
        context.namespaces().available() ? Optional.of(script.inner(directory)) : Optional.empty());
  }

  /**
   * Writes the script that runs a health check in the task, as its user and with its environment.
   *
   * @throws IllegalArgumentException if the command does not exist on this machine
   */
  void writeProbe(HealthCheck check, ProcessTable.Identity process) throws IOException {
    List<String> joined = new ArrayList<>(context.namespaces().joinCommand(process));
    joined.addAll(asUser(check.command()));
    directory.writeProbe(LaunchScript.commandScript(
        context.cgroups().procsFiles(taskId), workingDirectory(), joined));
  }

  /** The command of the spec with the program's full path, after the prefix that sets user and environment. */
  List<String> command() {
    return asUser(spec.command());
  }

  /** The command with the program's full path, after the prefix that sets user and environment. */
  private List<String> asUser(List<String> command) {
    Optional<UserAccount> user = spec.user().map(ProcessLaunch::account);
    Map<String, String> environment = environment(user);
    List<String> words = new ArrayList<>();
    user.filter(account -> Signals.isRoot()).map(UserAccount::switchCommand).ifPresent(words::addAll);
    words.addAll(List.of("env", "-i", "--"));
    environment.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(readSecrets());
    words.add(program(command.getFirst(), environment.get("PATH")));
    words.addAll(command.subList(1, command.size()));
    return words;
  }

  /**
   * A prefix that reads the variables with secrets from the task's files in memory. As words of {@code env} they would be in a
   * script on the disk, and on command lines.
   */
  private List<String> readSecrets() {
    StringBuilder script = new StringBuilder();
    SecretVariables.of(spec.task()).forEach((name, secret) -> {
      if (!spec.environment().containsKey(name)) {
        String file = PrivateFiles.Kind.SECRET.mountPoint() + "/" + secret.getFile().getName();
        script.append(name + "=$(command -p cat " + LaunchScript.quoted(file) + ") || exit 126; export " + name + "; ");
      }
    });
    return script.isEmpty() ? List.of() : List.of("/bin/sh", "-c", script + "exec \"$@\"", "sh");
  }

  private static UserAccount account(String text) {
    UserAccount account = UserAccount.of(text);
    if (!Signals.isRoot() && !account.isRunning()) {
      throw new IllegalArgumentException("user \"" + text + "\" is not available: this node does not run as root");
    }
    if (Signals.isRoot() && Programs.find("setpriv", Programs.DEFAULT_PATH).isEmpty()) {
      throw new IllegalArgumentException("user \"" + text + "\" is not available: this node has no setpriv command");
    }
    return account;
  }

  /** The environment of the task, which inherits nothing from the agent's. */
  private Map<String, String> environment(Optional<UserAccount> user) {
    Map<String, String> environment = new LinkedHashMap<>();
    environment.put("PATH", Programs.DEFAULT_PATH);
    environment.put("HOSTNAME", spec.hostname().isEmpty() ? context.hostname() : spec.hostname());
    environment.put("HOME", user.map(UserAccount::home).orElse(System.getProperty("user.home")));
    environment.putAll(spec.environment());
    return environment;
  }

  private static String program(String name, String searchPath) {
    return Programs.find(name, searchPath).map(Path::toString).orElseThrow(
        () -> new CommandNotFound("command \"" + name + "\" does not exist on this node"));
  }

  String workingDirectory() {
    if (!Files.isDirectory(Path.of(spec.directory()))) {
      throw new IllegalArgumentException("directory \"" + spec.directory() + "\" does not exist on this node");
    }
    return spec.directory();
  }

  private List<Path> cgroups() throws IOException {
    Map<String, Long> asked =
        Map.of("cpu", spec.limits().getNanoCpus(), "memory", spec.limits().getMemoryBytes(), "pids", spec.processesMax());
    List<String> needed = Cgroups.LIMITING.stream().filter(controller -> asked.get(controller) > 0).toList();
    if (needed.isEmpty()) {
      return List.of();
    }
    List<String> missing = needed.stream().filter(controller -> !context.cgroups().controllers().contains(controller)).toList();
    if (!missing.isEmpty()) {
      log.warn("task {} runs without its limits: this node cannot use control groups for {}", taskId, String.join(", ", missing));
    }
    boolean oneMore = spec.processesMax() > 0 && context.namespaces().available();
    // The shell that runs the namespaces does not count as a process of the task.
    List<Path> entrances = context.cgroups().create(taskId, spec.limits(), spec.processesMax() + (oneMore ? 1 : 0));
    context.cgroups().limitSwap(taskId, spec.task().getSpec().getResources());
    return entrances;
  }

  /** Starts the process unless it was started before. Returns the shell that waits for it. */
  Optional<Process> start() throws IOException {
    if (!directory.markStarted(context.bootId())) {
      return Optional.empty();
    }
    ProcessBuilder builder =
        new ProcessBuilder("setsid", "sh", context.supervisor().toString(), directory.path().toString())
            .directory(new File("/"))
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().put("PATH", Programs.DEFAULT_PATH);
    return Optional.of(builder.start());
  }

  /** Describes a file system error by its cause. */
  static String message(IOException failure) {
    return switch (failure) {
      case NoSuchFileException absent -> "no such file: " + absent.getFile();
      case AccessDeniedException denied -> "access denied: " + denied.getFile();
      default -> failure.getMessage();
    };
  }
}
