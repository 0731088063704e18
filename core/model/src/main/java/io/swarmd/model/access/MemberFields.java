package io.swarmd.model.access;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.GenericResource;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.SecretReference;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeSecret;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.TeamAllowances;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Classifies every field of the specs that team members write (docs/reference/teams/fields.md, 3.2). An unlisted field is
 * rejected. Fields are identified by path, as a log {@code Driver} is not a secret {@code Driver}.
 */
final class MemberFields {

  enum Use {
    /** Any value. For a message, its fields decide. */
    FREE,
    CHECKED,
    /** It must not be set. That covers the fields of a message. */
    FORBIDDEN
  }

  /** Returns what the team may not do, as the end of a sentence: {@code mount / of the machine}. */
  interface Check<T> {
    Optional<String> refusal(Member member, T value);
  }

  /** Fields of the message at a path. The check gets that message. */
  record Row(String path, List<String> fields, Use use, Optional<Check<Message>> check) {}

  /** Keyed by the first path segment. */
  static final Map<String, Descriptor> SPECS = Map.of("service", ServiceSpec.getDescriptor(),
      "network", NetworkSpec.getDescriptor(), "volume", VolumeSpec.getDescriptor(), "secret", SecretSpec.getDescriptor(),
      "config", ConfigSpec.getDescriptor());

  private static final String TASK = "service.task";
  private static final String CONTAINER = TASK + ".container";
  private static final String PRIVILEGES = CONTAINER + ".privileges";
  private static final String MOUNTS = CONTAINER + ".mounts";

  static final List<Row> ROWS = Stream.of(service(), task(), container(), mounts(), network(), volume(),
      payload("secret", TeamAllowances::getSecretsList), payload("config", TeamAllowances::getConfigsList),
      List.of(free("secret", "driver"), forbidden("secret.driver", "name options"))).flatMap(List::stream).toList();

  private MemberFields() {}

  static Optional<Use> useOf(String path, String field) {
    return ROWS.stream().filter(row -> row.path.equals(path) && row.fields.contains(field)).map(Row::use).findFirst();
  }

  static List<Check<Message>> checksOf(String path) {
    return ROWS.stream().filter(row -> row.path.equals(path)).flatMap(row -> row.check.stream()).toList();
  }

  /** Whether the message only wraps a number or a duration. */
  static boolean isValue(Descriptor type) {
    return type.getFullName().matches("google\\.protobuf\\.(Duration|BoolValue|Int64Value)");
  }

  private static List<Row> service() {
    List<Row> rows = new ArrayList<>(List.of(
        free("service", "annotations replicated global replicated_job global_job update rollback networks endpoint"),
        checked("service", "task", ServiceSpec.class, MemberContainers::runtime),
        free("service.annotations", "name indices"),
        checked("service.annotations", "labels", Annotations.class, MemberLabels::ofService),
        free("service.annotations.indices", "key val"),
        free("service.replicated", "replicas"),
        free("service.replicated_job", "max_concurrent total_completions"),
        free("service.update", "parallelism delay failure_action monitor max_failure_ratio order"),
        free("service.rollback", "parallelism delay failure_action monitor max_failure_ratio order"),
        free("service.endpoint", "mode ports"),
        free("service.endpoint.ports", "name protocol target_port publish_mode"),
        checked("service.endpoint.ports", "published_port", PortConfig.class, MemberNetworks::port)));
    for (String path : List.of("service.networks", TASK + ".networks")) {
      rows.add(checked(path, "target aliases", NetworkAttachmentConfig.class, MemberNetworks::attachment));
      rows.add(forbidden(path, "addresses driver_attachment_opts"));
    }
    return rows;
  }

  private static List<Row> task() {
    List<Row> rows = new ArrayList<>(List.of(
        free(TASK, "container resources restart placement log_driver networks force_update"),
        forbidden(TASK, "attachment generic resource_references"),
        checked(TASK + ".log_driver", "name options", Driver.class, MemberContainers::logs),
        free(TASK + ".restart", "condition delay max_attempts window"),
        free(TASK + ".placement", "constraints preferences platforms max_replicas"),
        free(TASK + ".placement.preferences", "spread"),
        free(TASK + ".placement.preferences.spread", "spread_descriptor"),
        free(TASK + ".placement.platforms", "architecture os"),
        free(TASK + ".resources", "limits reservations memory_swappiness"),
        checked(TASK + ".resources", "swap_bytes", ResourceRequirements.class, MemberContainers::swap)));
    for (String path : List.of(TASK + ".resources.limits", TASK + ".resources.reservations")) {
      rows.add(free(path, "nano_cpus memory_bytes generic"));
      rows.add(checked(path + ".generic", "named_resource_spec discrete_resource_spec", GenericResource.class,
          MemberContainers::genericResource));
      rows.add(free(path + ".generic.named_resource_spec", "kind value"));
      rows.add(free(path + ".generic.discrete_resource_spec", "kind value"));
    }
    return rows;
  }

  private static List<Row> container() {
    return List.of(
        free(CONTAINER, "command args env dir user groups privileges init tty open_stdin read_only stop_signal mounts"
            + " stop_grace_period pull_options secrets configs hosts dns_config healthcheck isolation pidsLimit capability_drop"
            + " ulimits resolved_image"),
        checked(CONTAINER, "image", ContainerSpec.class, MemberContainers::image),
        checked(CONTAINER, "labels", ContainerSpec.class, (member, spec) -> MemberLabels.ofOthers(member, spec.getLabelsMap())),
        checked(CONTAINER, "hostname", ContainerSpec.class, MemberNetworks::hostname),
        checked(CONTAINER, "capability_add", ContainerSpec.class, MemberContainers::capabilities),
        checked(CONTAINER, "sysctls", ContainerSpec.class, MemberContainers::sysctls),
        checked(CONTAINER, "oom_score_adj", ContainerSpec.class, MemberContainers::oomScore),
        checked(CONTAINER + ".ulimits", "name", ContainerSpec.Ulimit.class, MemberContainers::ulimit),
        free(CONTAINER + ".ulimits", "soft hard"),
        free(CONTAINER + ".pull_options", "registry_auth"),
        free(CONTAINER + ".resolved_image", "reference digest id architectures"),
        free(CONTAINER + ".dns_config", "nameservers search options"),
        free(CONTAINER + ".healthcheck", "test interval timeout retries start_period start_interval"),
        checked(CONTAINER + ".secrets", "secret_id", SecretReference.class, MemberData::secret),
        free(CONTAINER + ".secrets", "secret_name file"),
        free(CONTAINER + ".secrets.file", "name uid gid mode"),
        checked(CONTAINER + ".configs", "config_id", ConfigReference.class, MemberData::config),
        free(CONTAINER + ".configs", "config_name file"),
        forbidden(CONTAINER + ".configs", "runtime"),
        free(CONTAINER + ".configs.file", "name uid gid mode"),
        free(PRIVILEGES, "credential_spec selinux_context seccomp apparmor no_new_privileges"),
        forbidden(PRIVILEGES + ".credential_spec", "file registry config"),
        forbidden(PRIVILEGES + ".selinux_context", "disable user role type level"),
        forbidden(PRIVILEGES + ".seccomp", "mode profile"),
        forbidden(PRIVILEGES + ".apparmor", "mode"));
  }

  private static List<Row> mounts() {
    return List.of(
        checked(MOUNTS, "type source", Mount.class, MemberData::mount),
        free(MOUNTS, "target readonly consistency bind_options volume_options tmpfs_options"),
        checked(MOUNTS + ".bind_options", "propagation", Mount.BindOptions.class, MemberData::propagation),
        free(MOUNTS + ".bind_options", "nonrecursive createmountpoint readonlynonrecursive readonlyforcerecursive"),
        free(MOUNTS + ".volume_options", "nocopy driver_config"),
        checked(MOUNTS + ".volume_options", "labels", Mount.VolumeOptions.class,
            (member, options) -> MemberLabels.ofLocalVolume(member, options.getLabelsMap())),
        checked(MOUNTS + ".volume_options", "subpath", Mount.VolumeOptions.class, MemberData::subpath),
        checked(MOUNTS + ".volume_options.driver_config", "name", Driver.class, only("volume driver", "local")),
        forbidden(MOUNTS + ".volume_options.driver_config", "options"),
        free(MOUNTS + ".tmpfs_options", "size_bytes mode"),
        checked(MOUNTS + ".tmpfs_options", "options", Mount.TmpfsOptions.class, MemberData::tmpfs));
  }

  private static List<Row> network() {
    return annotated("network", MemberFields::ownName,
        free("network", "annotations driver_config ipv6_enabled internal ipam attachable"),
        forbidden("network", "ingress network"),
        checked("network.driver_config", "name", Driver.class, only("network driver", "overlay")),
        checked("network.driver_config", "options", Driver.class, MemberNetworks::options),
        free("network.ipam", "driver configs"),
        checked("network.ipam.driver", "name", Driver.class, only("IPAM driver", "default")),
        forbidden("network.ipam.driver", "options"),
        checked("network.ipam.configs", "subnet", IPAMConfig.class, MemberNetworks::subnet),
        free("network.ipam.configs", "family range gateway reserved"));
  }

  private static List<Row> volume() {
    return annotated("volume", MemberFields::ownName,
        free("volume", "annotations driver access_mode secrets AccessibilityRequirements capacity_range availability"),
        checked("volume", "group", VolumeSpec.class, MemberData::group),
        free("volume.driver", "name"),
        forbidden("volume.driver", "options"),
        free("volume.access_mode", "scope sharing block mount"),
        checked("volume.access_mode.mount", "fs_type", VolumeAccessMode.MountVolume.class, MemberData::fileSystem),
        forbidden("volume.access_mode.mount", "mount_flags"),
        free("volume.secrets", "key"),
        checked("volume.secrets", "secret", VolumeSecret.class, MemberData::volumeSecret),
        free("volume.AccessibilityRequirements", "requisite preferred"),
        free("volume.AccessibilityRequirements.requisite", "segments"),
        free("volume.AccessibilityRequirements.preferred", "segments"),
        free("volume.capacity_range", "required_bytes limit_bytes"));
  }

  /** A team that claimed a name listed in {@code allow} would control what other teams' tasks get. */
  private static List<Row> payload(String kind, Function<TeamAllowances, List<String>> allowed) {
    return annotated(kind, (member, name) -> member.ownsName(name) || !member.isAllowedToAny(allowed, name) ? Optional.empty()
            : Optional.of("use the name " + name + ": the policy reserves it for a shared " + kind),
        free(kind, "annotations data templating"),
        checked(kind + ".templating", "name", Driver.class, only("template driver", "golang")),
        forbidden(kind + ".templating", "options"));
  }

  private static List<Row> annotated(String kind, Check<String> name, Row... others) {
    String path = kind + ".annotations";
    return Stream.concat(Stream.of(others), Stream.of(
        checked(path, "name", Annotations.class, (member, object) -> name.refusal(member, object.getName())),
        checked(path, "labels", Annotations.class, (member, object) -> MemberLabels.ofOthers(member, object.getLabelsMap())),
        free(path, "indices"),
        free(path + ".indices", "key val"))).toList();
  }

  /** Nodes find networks and volumes by name, so another name could mean one that the machine has already. */
  private static Optional<String> ownName(Member member, String name) {
    return member.ownsName(name) ? Optional.empty() : Optional.of("use the name " + name + ": " + member.namePrefixHint());
  }

  private static Check<Driver> only(String kind, String defaultDriver) {
    return (_, driver) -> driver.getName().isEmpty() || driver.getName().equals(defaultDriver) ? Optional.empty()
        : Optional.of("use the " + kind + " " + driver.getName() + ", only " + defaultDriver);
  }

  private static Row free(String path, String fields) {
    return new Row(path, List.of(fields.split(" ")), Use.FREE, Optional.empty());
  }

  private static Row forbidden(String path, String fields) {
    return new Row(path, List.of(fields.split(" ")), Use.FORBIDDEN, Optional.empty());
  }

  private static <M extends Message> Row checked(String path, String fields, Class<M> type, Check<M> check) {
    return new Row(path, List.of(fields.split(" ")), Use.CHECKED,
        Optional.of((member, message) -> check.refusal(member, type.cast(message))));
  }
}
