package io.swarmd.swarmctl.reach;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.model.engine.EngineNeed;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.lookup.Objects;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Runs a command once with the settings of a service, as a job that is removed afterwards
 * (docs/reference/dispatch/connections.md, 12.9).
 */
public final class OneOffCommand {

  private static final Flag ENTRYPOINT = Flag.text("--entrypoint", "override the service's entrypoint; \"\" for none");
  public static final List<Flag> FLAGS = Flag.together(ExecCommand.FLAGS, List.of(ENTRYPOINT));
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  /** Some pending reasons are transient, such as the previous command still using quota. */
  private static final Duration PENDING_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(10);
  private static final int SUFFIX_LENGTH = 6;

  private OneOffCommand() {}

  public static void run(Invocation in) {
    if (in.argumentsBeforeDashes().size() > 1) {
      throw new UsageException("a one-off command takes exactly one service: use SERVICE -- COMMAND");
    }
    List<String> words = in.arguments().subList(1, in.arguments().size());
    if (words.isEmpty()) {
      throw new UsageException("command missing after --");
    }
    TaskCommand settings = ExecCommand.settings(in).build();
    String[] place = in.argument().split("\\.", 2);
    Service service = Objects.service(in.control(), place[0]);
    if (!service.getSpec().getTask().hasContainer()) {
      throw new CommandException("service " + place[0] + " runs no containers or processes");
    }
    ServiceSpec.Builder spec = new OneOffPlace(in, service, place.length > 1 ? place[1] : "")
        .job(ObjectId.next(new SecureRandom()).substring(0, SUFFIX_LENGTH));
    setCommand(in, spec, words, settings);
    Service job = in.control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build()).getService();
    Thread atExit = new Thread(() -> remove(in, job));
    Runtime.getRuntime().addShutdownHook(atExit);
    try (TaskConnection connection = connect(in, job, OpenConnection.newBuilder().setPurpose("one-off command")
        .setCommand(settings.toBuilder().clearEnvironment().clearUser().clearDirectory()))) {
      ExecCommand.follow(in, connection);
    } finally {
      remove(in, job);
      removeHook(atExit);
    }
  }

  private static void setCommand(Invocation in, ServiceSpec.Builder spec, List<String> words, TaskCommand settings) {
    TaskSpec.Builder task = spec.getTaskBuilder();
    // A process gets input and a terminal from its connection.
    boolean isContainer = EngineNeed.of(task.build()).isPresent();
    ContainerSpec.Builder container = task.getContainerBuilder().clearArgs().addAllArgs(words)
        .setTty(isContainer && settings.getTerminal()).setOpenStdin(isContainer && settings.getInput());
    for (String entry : settings.getEnvironmentList()) {
      String name = entry.split("=", 2)[0];
      if (SecretVariables.of(spec.getAnnotations(), task.build()).containsKey(name)) {
        throw new CommandException("--env: " + name + " comes from a secret (label " + SecretVariables.LABEL + ")");
      }
      List<String> others = container.getEnvList().stream().filter(old -> !old.split("=", 2)[0].equals(name)).toList();
      container.clearEnv().addAllEnv(others).addEnv(entry.replace("{{", "{{\"{{\"}}"));
    }
    if (in.given(ENTRYPOINT.name())) {
      container.clearCommand().addCommand(in.text(ENTRYPOINT.name()));
    }
    if (!settings.getUser().isEmpty()) {
      container.setUser(settings.getUser());
    }
    if (!settings.getDirectory().isEmpty()) {
      container.setDir(settings.getDirectory());
    }
  }

  /** Waits until the node is ready to start the task, and connects, which starts it. */
  private static TaskConnection connect(Invocation in, Service job, OpenConnection.Builder wanted) {
    long began = in.nanos();
    long progress = began;
    String shown = "";
    while (true) {
      Task task = Task.getDefaultInstance();
      try {
        task = task(in, job);
        if (task.getStatus().getState() == TaskState.STARTING) {
          return TaskConnection.open(in, FindTaskResponse.newBuilder().setTaskId(task.getId()).build(), wanted);
        }
        progress = in.nanos();
      } catch (StatusRuntimeException refused) {
        // The leader changes, or this manager does not have the task yet. A node starts a task once at most.
        boolean isTransient = Retry.isTemporary(refused)
            || (refused.getStatus().getCode() == Status.Code.NOT_FOUND && !task.getId().isEmpty());
        if (!isTransient || in.nanos() - progress > OneOff.CONNECT_TIMEOUT.toNanos()) {
          throw refused;
        }
        in.sleep(POLL_INTERVAL);
        continue;
      }
      Duration waited = Duration.ofNanos(in.nanos() - began);
      failIfStuck(task, waited);
      String state = task.getStatus().getErr().isEmpty() ? task.getStatus().getMessage() : task.getStatus().getErr();
      if (waited.toSeconds() >= 3 && !state.equals(shown) && in.drawsErrors()) {
        shown = state;
        in.err().println("Waiting: " + VisibleText.message(state));
      }
      in.sleep(POLL_INTERVAL);
    }
  }

  /** The first task of the job; an empty one until it is created. */
  private static Task task(Invocation in, Service job) {
    in.control().getService(GetServiceRequest.newBuilder().setServiceId(job.getId()).build());
    return in.tasksOf(job.getId()).stream()
        .min(Comparator.comparing(task -> WireTime.instant(task.getMeta().getCreatedAt()))).orElse(Task.getDefaultInstance());
  }

  private static void failIfStuck(Task task, Duration waited) {
    String reason = task.getStatus().getErr();
    if (TaskStates.observed(task) >= TaskState.RUNNING_VALUE || !TaskStates.wanted(task)) {
      throw new CommandException("the command did not start: " + (reason.isEmpty() ? "its task was stopped" : reason));
    }
    if (TaskStates.unassigned(task) && waited.compareTo(reason.isEmpty() ? OneOff.CONNECT_TIMEOUT : PENDING_TIMEOUT) > 0) {
      throw new CommandException("the command did not start: " + (reason.isEmpty() ? "it was not assigned to a node" : reason));
    }
  }

  private static void remove(Invocation in, Service job) {
    try {
      in.control().withDeadlineAfter(REMOVAL_TIMEOUT)
          .removeService(RemoveServiceRequest.newBuilder().setServiceId(job.getId()).build());
    } catch (StatusRuntimeException left) {
      // It is gone already, or the leader removes it. The exit code stays that of the command.
    }
  }

  private static void removeHook(Thread atExit) {
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException exiting) {
      // The shutdown hook is already running.
    }
  }
}
