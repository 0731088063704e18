package io.swarmd.agent.docker;

import com.github.dockerjava.api.command.HealthState;
import com.github.dockerjava.api.command.HealthStateLog;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.Ports;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.request.TaskLabels;
import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.system.KernelLog;
import io.swarmd.api.ContainerStatus;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state of a container, as returned by one call to the Engine. */
record Container(InspectContainerResponse inspected) {

  private static final int DEFAULT_HEALTH_RETRIES = 3;
  private static final int OUTPUT_MAX = 256;
  /** The exit code that Docker gives a container that ran when the machine went down. */
  private static final int LOST_WITH_MACHINE = 255;

  /** The container with this name or id, if it exists. */
  static Optional<Container> find(Engine engine, String name) {
    return EngineRefusal.ifFound(() -> new Container(engine.read(client -> client.inspectContainerCmd(name).exec())));
  }

  String id() {
    return inspected.getId();
  }

  boolean isOfTask(String taskId) {
    return taskId.equals(label(TaskLabels.TASK_ID));
  }

  /** Empty if the container lacks it. */
  String label(String name) {
    Map<String, String> labels = inspected.getConfig().getLabels();
    return labels == null ? "" : labels.getOrDefault(name, "");
  }

  /** Whether the container has never run. */
  boolean isNew() {
    return "created".equals(inspected.getState().getStatus()) && !wasReset();
  }

  /** After a restart of the machine, Podman shows the containers that ran as created, with their start time and exit code 0. */
  private boolean wasReset() {
    return "created".equals(inspected.getState().getStatus()) && startedAt().filter(Instant.EPOCH::isBefore).isPresent();
  }

  /** Podman reports {@code stopped} until it has cleaned up. */
  boolean hasEnded() {
    return Set.of("exited", "stopped", "dead", "removing").contains(inspected.getState().getStatus()) || wasReset();
  }

  String hostname() {
    String name = inspected.getConfig().getHostName();
    return name == null ? "" : name;
  }

  boolean hasTerminal() {
    return Boolean.TRUE.equals(inspected.getConfig().getTty());
  }

  Set<String> networks() {
    var networks = inspected.getNetworkSettings().getNetworks();
    return networks == null ? Set.of() : networks.keySet();
  }

  /** False in the network of the machine or of another container. */
  boolean hasOwnNetwork() {
    String mode = inspected.getHostConfig() == null ? null : inspected.getHostConfig().getNetworkMode();
    return !networks().contains("host") && (mode == null || !(mode.equals("host") || mode.startsWith("container:")));
  }

  /** Whether all its processes end with the first one, and it has no data that the next container could share. */
  boolean isGoneWithFirstProcess() {
    String pidMode = inspected.getHostConfig() == null ? null : inspected.getHostConfig().getPidMode();
    return "".equals(pidMode) && inspected.getMounts() != null && inspected.getMounts().stream()
        .allMatch(mount -> mount.getName() == null && Boolean.FALSE.equals(mount.getRW()));
  }

  Optional<Instant> startedAt() {
    return time(inspected.getState().getStartedAt());
  }

  private static Optional<Instant> time(String text) {
    try {
      return Optional.ofNullable(text).map(Instant::parse);
    } catch (DateTimeParseException unknown) {
      return Optional.empty();
    }
  }

  Map<ExposedPort, Ports.Binding[]> boundPorts() {
    Ports ports = inspected.getNetworkSettings().getPorts();
    return ports == null ? Map.of() : ports.getBindings();
  }

  private String health() {
    HealthState health = inspected.getState().getHealth();
    return health == null || health.getStatus() == null || health.getStatus().isEmpty() ? "none" : health.getStatus();
  }

  /** Whether the container has a health check, from its spec or its image. */
  boolean isChecked() {
    return !health().equals("none");
  }

  boolean isUnhealthy() {
    return health().equals("unhealthy") && !awaitsCheckAfterPause();
  }

  /** Docker calls a container unhealthy from a pause until its next successful check, however few have failed. */
  boolean awaitsCheckAfterPause() {
    if (!health().equals("unhealthy") || hasEnded()) {
      return false;
    }
    int retries = Optional.ofNullable(inspected.getConfig()).map(ContainerConfig::getHealthcheck).map(HealthCheck::getRetries)
        .filter(count -> count > 0).orElse(DEFAULT_HEALTH_RETRIES);
    Integer failures = inspected.getState().getHealth().getFailingStreak();
    return failures != null && failures < retries;
  }

  /** Whether the health check has not reported a result yet. */
  boolean isBeingChecked() {
    return health().equals("starting") || awaitsCheckAfterPause();
  }

  /** Its volumes whose names an Engine has chosen. */
  List<AnonymousVolume> anonymousVolumes() {
    return Stream.ofNullable(inspected.getMounts()).flatMap(List::stream)
        .filter(mount -> mount.getName() != null && AnonymousVolume.isName(mount.getName()) && mount.getDestination() != null)
        .map(mount -> new AnonymousVolume(mount.getName(), SlotVolumes.plainPath(mount.getDestination().getPath()))).toList();
  }

  /** Those of them that were created with it, and not mounted by name. */
  List<String> createdVolumes() {
    HostConfig host = inspected.getHostConfig();
    Set<String> named = Stream.concat(Stream.ofNullable(host.getMounts()).flatMap(List::stream).map(Mount::getSource),
        Stream.ofNullable(host.getBinds()).flatMap(Stream::of).map(Bind::getPath)).collect(Collectors.toSet());
    return anonymousVolumes().stream().map(AnonymousVolume::name).filter(name -> !named.contains(name)).toList();
  }

  ContainerStatus status() {
    Long code = inspected.getState().getExitCodeLong();
    Long pid = inspected.getState().getPidLong();
    ContainerStatus.Builder status = ContainerStatus.newBuilder()
        .setContainerId(id())
        .setPid(pid == null ? 0 : pid.intValue())
        .setExitCode(wasReset() ? LOST_WITH_MACHINE : code == null ? 0 : code.intValue());
    // A container that runs again still has the time of its previous exit.
    time(inspected.getState().getFinishedAt()).filter(exit -> hasEnded() && exit.isAfter(Instant.EPOCH))
        .map(WireTime::timestamp).ifPresent(status::setExitedAt);
    return status.build();
  }

  /**
   * Checks how an ended container has ended.
   *
   * @throws ExitFailure unless the exit code was 0
   */
  void requireGoodEnd() {
    String error = inspected.getState().getError();
    if (status().getExitCode() != 0 && wasOomKilled()) {
      Long limit = inspected.getHostConfig().getMemory();
      throw ExitFailure.outOfMemory(status(), limit == null ? 0 : KernelLog.reachedLimit(id(), limit));
    }
    if (status().getExitCode() != 0) {
      throw error == null || error.isEmpty() ? new ExitFailure(status()) : new ExitFailure(status(), error);
    }
  }

  private boolean wasOomKilled() {
    return Boolean.TRUE.equals(inspected.getState().getOOMKilled())
        || (status().getExitCode() == ExitFailure.KILLED && KernelLog.lastOomKill(id()).isPresent());
  }

  /** The failure of a container that was stopped because its health check failed, with the output of the last probe. */
  ExitFailure unhealthyEnd(Container stopped) {
    return ExitFailure.unhealthy(stopped.status(), "dockerexec: unhealthy container" + lastProbeSuffix());
  }

  /** The output of the last probe, to append to a message. */
  String lastProbeSuffix() {
    String output = lastProbe().strip();
    String shown = output.length() > OUTPUT_MAX ? output.substring(0, OUTPUT_MAX) : output;
    return shown.isEmpty() ? "" : ": " + shown;
  }

  private String lastProbe() {
    List<HealthStateLog> probes = inspected.getState().getHealth().getLog();
    if (probes == null || probes.isEmpty() || probes.getLast().getOutput() == null) {
      return "";
    }
    return probes.getLast().getOutput();
  }
}
