package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.model.visibility.VisibleFields;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Filters the Engine's responses for the viewer socket (docs/reference/teams/docker-api.md, 4.5). Fields are listed by name, so a
 * field of a later Engine is hidden until it is listed here. Pure, but it changes the JSON that it gets.
 */
final class ViewerFields {

  private static final JsonMapper JSON = new JsonMapper();

  /** Fields of both list and inspect responses. */
  private static final List<String> CONTAINER = names("""
      Id Name Names Image ImageID Created Ports Labels State Status Health HostConfig Config NetworkSettings Mounts RestartCount
      Driver Platform SizeRw SizeRootFs""");
  private static final List<String> STATE =
      names("Status Running Paused Restarting OOMKilled Dead Pid ExitCode StartedAt FinishedAt Health");
  private static final List<String> HEALTH = names("Status FailingStreak");
  private static final List<String> CONFIG =
      names("Hostname Domainname User Image Labels ExposedPorts Volumes WorkingDir Tty OpenStdin StopSignal");
  private static final List<String> HOST_CONFIG = names("""
      NetworkMode PortBindings PublishAllPorts RestartPolicy AutoRemove Privileged ReadonlyRootfs CapAdd CapDrop Memory
      MemoryReservation NanoCpus CpuShares CpuPeriod CpuQuota PidsLimit""");
  private static final List<String> IMAGE = names("""
      Id Parent ParentId RepoTags RepoDigests Created Size SharedSize VirtualSize Containers Labels Architecture Variant Os Config
      RootFS""");
  /** The options of a volume may have the password of a file server. */
  private static final List<String> VOLUME = names("Name Driver Mountpoint CreatedAt Labels Scope UsageData");
  private static final List<String> NETWORK = names("""
      Name Id Created Scope Driver EnableIPv4 EnableIPv6 IPAM Internal Attachable Ingress ConfigFrom ConfigOnly Containers
      Labels Options""");
  private static final List<String> INFO = names("""
      ID Containers ContainersRunning ContainersPaused ContainersStopped Images Driver Plugins LoggingDriver CgroupDriver
      CgroupVersion KernelVersion OperatingSystem OSVersion OSType Architecture NCPU MemTotal Name Labels ServerVersion
      SystemTime DockerRootDir DefaultRuntime SecurityOptions""");

  private ViewerFields() {}

  private static List<String> names(String all) {
    return List.of(all.split("\\s+"));
  }

  /** @param path of the request, without the version */
  static JsonNode of(String path, JsonNode response) {
    if (path.matches("/version|/containers/[0-9a-f]+/stats")) {
      return response;
    }
    switch (path.replaceFirst("/([a-z]*).*", "$1")) {
      case "containers" -> each(response, ViewerFields::container);
      case "images" -> each(response, ViewerFields::image);
      case "networks" -> each(response, ViewerFields::network);
      case "volumes" -> {
        keep(response, path.equals("/volumes") ? List.of("Volumes", "Warnings") : VOLUME);
        response.path("Volumes").forEach(volume -> keep(volume, VOLUME));
      }
      case "info" -> keep(response, INFO);
      default -> each(response, other -> keep(other, List.of()));
    }
    return response;
  }

  private static void each(JsonNode oneOrMany, Consumer<JsonNode> redactor) {
    (oneOrMany.isArray() ? oneOrMany : List.of(oneOrMany)).forEach(redactor);
  }

  private static void container(JsonNode container) {
    keep(container, CONTAINER);
    keep(container.path("State"), STATE);
    keep(container.path("State").path("Health"), HEALTH);
    keep(container.path("Health"), HEALTH);
    keep(container.path("HostConfig"), HOST_CONFIG);
    keep(container.path("Config"), CONFIG);
    labels(container.path("Labels"));
    labels(container.path("Config").path("Labels"));
  }

  private static void image(JsonNode image) {
    keep(image, IMAGE);
    keep(image.path("Config"), CONFIG);
    labels(image.path("Labels"));
    labels(image.path("Config").path("Labels"));
  }

  /** Options of drivers are hidden. Those of a copy only describe the cluster's network. */
  private static void network(JsonNode network) {
    keep(network, NETWORK);
    if (!CopiedNetworks.isCopy(network)) {
      keep(network.path("Options"), List.of());
    }
  }

  private static void keep(JsonNode object, List<String> fields) {
    if (object instanceof ObjectNode shown) {
      shown.retain(fields);
    }
  }

  private static void labels(JsonNode labels) {
    if (labels instanceof ObjectNode shown) {
      shown.properties().removeIf(label -> VisibleFields.isCommandLabel(label.getKey()));
    }
  }

  /**
   * Filters a line of events or stats. An exec event contains the command in its action, as in {@code exec_start: sh -c ...}.
   * Empty for invalid JSON.
   */
  static Optional<String> line(String line) {
    try {
      if (!(JSON.readTree(line) instanceof ObjectNode event)) {
        return Optional.empty();
      }
      for (String field : List.of("Action", "status")) {
        if (event.path(field).asText().startsWith("exec_")) {
          event.put(field, event.path(field).asText().split(":", 2)[0]);
        }
      }
      labels(event.path("Actor").path("Attributes"));
      return Optional.of(event.toString());
    } catch (JsonProcessingException malformed) {
      return Optional.empty();
    }
  }
}
