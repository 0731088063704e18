package io.swarmd.model.drift;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.GenericResource;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Placement;
import io.swarmd.api.Platform;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Resources;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.SecretReference;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.time.WireTime;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Normalizes specs so that those with the same meaning are equal. Clients sort lists whose order has no meaning, and send omitted
 * values back as zero, empty or the default.
 */
public final class NormalForm {

  private static final FieldDescriptor LOG_DRIVER =
      TaskSpec.getDescriptor().findFieldByNumber(TaskSpec.LOG_DRIVER_FIELD_NUMBER);

  private NormalForm() {}

  public static TaskSpec of(TaskSpec spec) {
    TaskSpec.Builder plain = spec.toBuilder();
    DefaultValues.fillIn(plain);
    Unordered.sort(plain);
    return (TaskSpec) withoutEmptyParts(plain.build());
  }

  public static EndpointSpec of(EndpointSpec spec) {
    return spec.getPortsCount() < 2 ? spec : Unordered.sorted(spec);
  }

  private static Message withoutEmptyParts(Message message) {
    Message.Builder plain = message.toBuilder();
    message.getAllFields().forEach((field, value) -> {
      if (field.getJavaType() != JavaType.MESSAGE || field.isMapField()) {
        return;
      }
      if (field.isRepeated()) {
        plain.setField(field, ((List<?>) value).stream().map(part -> withoutEmptyParts((Message) part)).toList());
        return;
      }
      Message part = withoutEmptyParts((Message) value);
      if (part.equals(part.getDefaultInstanceForType()) && !isZeroSignificant(field)) {
        plain.clearField(field);
      } else {
        plain.setField(field, part);
      }
    });
    return plain.build();
  }

  /**
   * Whether an explicit zero in this field has a meaning: in an enum, a number or a duration, and in the driver that replaces the
   * cluster's.
   */
  private static boolean isZeroSignificant(FieldDescriptor field) {
    return field.getRealContainingOneof() != null || field.equals(LOG_DRIVER)
        || field.getMessageType().getFile().getPackage().equals("google.protobuf");
  }

  /** Fills in the defaults of a spec, and removes zeros that mean "not set". */
  private static final class DefaultValues {

    private static final Duration STOP_GRACE_PERIOD = Duration.newBuilder().setSeconds(10).build();

    private DefaultValues() {}

    static void fillIn(TaskSpec.Builder spec) {
      RestartRule restart = RestartRule.of(spec.build());
      RestartPolicy.Builder policy = spec.getRestartBuilder()
          .setCondition(restart.condition()).setDelay(WireTime.span(restart.delay()));
      if (restart.window().isEmpty()) {
        policy.clearWindow();
      }
      if (spec.hasContainer()) {
        fillIn(spec.getContainerBuilder());
      }
    }

    private static void fillIn(ContainerSpec.Builder container) {
      if (!container.hasStopGracePeriod()) {
        container.setStopGracePeriod(STOP_GRACE_PERIOD);
      }
      if (container.hasHealthcheck()) {
        withoutZeros(container.getHealthcheckBuilder());
      }
    }

    private static void withoutZeros(HealthConfig.Builder health) {
      if (zero(health.getInterval())) {
        health.clearInterval();
      }
      if (zero(health.getTimeout())) {
        health.clearTimeout();
      }
      if (zero(health.getStartPeriod())) {
        health.clearStartPeriod();
      }
      if (zero(health.getStartInterval())) {
        health.clearStartInterval();
      }
    }

    private static boolean zero(Duration span) {
      return span.equals(Duration.getDefaultInstance());
    }
  }

  /**
   * Sorts the lists of a spec whose order has no meaning. Lists in which a later entry overrides an earlier one keep their order.
   * So do commands, name servers and spread preferences.
   */
  private static final class Unordered {

    private static final Comparator<PortConfig> PORTS = Comparator.comparingInt(PortConfig::getPublishedPort)
        .thenComparingInt(PortConfig::getTargetPort).thenComparingInt(PortConfig::getProtocolValue)
        .thenComparingInt(PortConfig::getPublishModeValue).thenComparing(PortConfig::getName);

    private Unordered() {}

    static EndpointSpec sorted(EndpointSpec spec) {
      return spec.toBuilder().clearPorts().addAllPorts(spec.getPortsList().stream().sorted(PORTS).toList()).build();
    }

    static void sort(TaskSpec.Builder spec) {
      if (spec.hasContainer()) {
        sort(spec.getContainerBuilder());
      }
      if (spec.hasPlacement()) {
        sort(spec.getPlacementBuilder());
      }
      if (spec.hasResources()) {
        sort(spec.getResourcesBuilder().getLimitsBuilder());
        sort(spec.getResourcesBuilder().getReservationsBuilder());
      }
      List<NetworkAttachmentConfig> networks = spec.getNetworksList().stream().map(network -> network.toBuilder()
          .clearAliases().addAllAliases(sorted(network.getAliasesList())).build()).toList();
      spec.clearNetworks().addAllNetworks(by(NetworkAttachmentConfig::getTarget, networks));
    }

    private static void sort(ContainerSpec.Builder container) {
      List<String> env = by(entry -> before('=', entry), container.getEnvList());
      List<String> hosts = by(Unordered::namesOfHost, container.getHostsList());
      List<String> groups = sorted(container.getGroupsList());
      List<String> added = sorted(container.getCapabilityAddList());
      List<String> dropped = sorted(container.getCapabilityDropList());
      List<Mount> mounts = by(Mount::getTarget, container.getMountsList());
      List<SecretReference> secrets = by(it -> it.getFile().getName(), container.getSecretsList());
      List<ConfigReference> configs =
          by(it -> it.getFile().getName() + '\0' + it.getConfigId(), container.getConfigsList());
      List<ContainerSpec.Ulimit> ulimits = by(ContainerSpec.Ulimit::getName, container.getUlimitsList());
      container.clearEnv().addAllEnv(env).clearHosts().addAllHosts(hosts).clearGroups().addAllGroups(groups)
          .clearCapabilityAdd().addAllCapabilityAdd(added).clearCapabilityDrop().addAllCapabilityDrop(dropped)
          .clearMounts().addAllMounts(mounts).clearSecrets().addAllSecrets(secrets)
          .clearConfigs().addAllConfigs(configs).clearUlimits().addAllUlimits(ulimits);
    }

    private static void sort(Placement.Builder placement) {
      List<String> constraints = sorted(placement.getConstraintsList());
      placement.clearConstraints().addAllConstraints(constraints);
      List<Platform> platforms = by(it -> it.getOs() + '/' + it.getArchitecture(), placement.getPlatformsList());
      placement.clearPlatforms().addAllPlatforms(platforms);
    }

    private static void sort(Resources.Builder resources) {
      List<GenericResource> generic = by(GenericResource::toString, resources.getGenericList());
      resources.clearGeneric().addAllGeneric(generic);
    }

    /** Lines of a hosts file that give one name several addresses keep their order: the first is tried first. */
    private static String namesOfHost(String line) {
      String address = before(' ', line);
      return line.substring(address.length());
    }

    private static String before(char separator, String text) {
      int at = text.indexOf(separator);
      return at < 0 ? text : text.substring(0, at);
    }

    private static List<String> sorted(List<String> texts) {
      return texts.stream().sorted().toList();
    }

    private static <T> List<T> by(Function<T, String> key, List<T> list) {
      return list.stream().sorted(Comparator.comparing(key)).toList();
    }
  }
}
