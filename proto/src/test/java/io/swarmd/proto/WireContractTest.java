package io.swarmd.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.swarmd.api.CaProto;
import io.swarmd.api.ControlProto;
import io.swarmd.api.DispatcherProto;
import io.swarmd.api.HealthProto;
import io.swarmd.api.LogbrokerProto;
import io.swarmd.api.ObjectsProto;
import io.swarmd.api.RaftProto;
import io.swarmd.api.ResourceProto;
import io.swarmd.api.SnapshotProto;
import io.swarmd.api.SpecsProto;
import io.swarmd.api.TypesProto;
import io.swarmd.api.WatchProto;
import io.swarmd.api.plugin.PluginProto;
import io.swarmd.api.plugin.TLSAuthorization;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Holds the compiled descriptors against the written contract, in both directions: nothing missing, and nothing added
 * but the fields of our own, which have high numbers.
 */
class WireContractTest {

  private static final String PACKAGE = "docker.swarmkit.v1.";
  private static final int FIRST_OF_OUR_OWN = 50_000;

  private static final List<FileDescriptor> FILES = List.of(CaProto.getDescriptor(), ControlProto.getDescriptor(),
      DispatcherProto.getDescriptor(), HealthProto.getDescriptor(), LogbrokerProto.getDescriptor(),
      ObjectsProto.getDescriptor(), RaftProto.getDescriptor(), ResourceProto.getDescriptor(),
      SnapshotProto.getDescriptor(), SpecsProto.getDescriptor(), TypesProto.getDescriptor(), WatchProto.getDescriptor());

  @Test
  void everyMessageEnumAndServiceIsExactlyAsListed() throws IOException {
    SortedMap<String, SortedSet<String>> compiled = new TreeMap<>();
    for (FileDescriptor file : FILES) {
      file.getMessageTypes().forEach(message -> describe(message, compiled));
      file.getEnumTypes().forEach(enumeration -> describe(enumeration, compiled));
      file.getServices().forEach(service -> describe(service, compiled));
    }
    SortedMap<String, SortedSet<String>> listed = listed();
    assertThat(compiled.keySet()).isEqualTo(listed.keySet());
    listed.forEach((name, lines) -> assertThat(compiled.get(name)).as(name).isEqualTo(lines));
  }

  @Test
  void everyFileIsOfTheOriginalsPackage() {
    assertThat(FILES).allSatisfy(file -> assertThat(file.getPackage() + ".").isEqualTo(PACKAGE));
  }

  @Test
  void fieldsOfOurOwnAreFew() {
    List<String> own = FILES.stream().flatMap(file -> file.getMessageTypes().stream())
        .flatMap(message -> message.getFields().stream()).filter(WireContractTest::ourOwn)
        .map(FieldDescriptor::getFullName).toList();
    assertThat(own).containsExactlyInAnyOrder(PACKAGE + "NodeStatus.down_since", PACKAGE + "Node.released_addresses",
        PACKAGE + "NodeDescription.can_manage", PACKAGE + "JoinRequest.can_manage", PACKAGE + "Task.restarts",
        PACKAGE + "NodeDescription.knows_teams", PACKAGE + "JoinRequest.knows_teams",
        PACKAGE + "NodeDescription.release", PACKAGE + "NodeDescription.version", PACKAGE + "JoinRequest.release",
        PACKAGE + "Node.swarmd_beside", PACKAGE + "Node.manager_beside", PACKAGE + "Node.tunnel",
        PACKAGE + "NodeDescription.tunnel", PACKAGE + "NodeDescription.csi_controllers", PACKAGE + "NodeDescription.network",
        PACKAGE + "NodeDescription.conditions", PACKAGE + "Task.early_failures", PACKAGE + "Task.gate",
        PACKAGE + "Task.isolated", PACKAGE + "NodeDescription.outdated", PACKAGE + "ContainerStatus.anonymous_volumes",
        PACKAGE + "NodeDescription.started_at", PACKAGE + "NodeStatus.evacuation", PACKAGE + "Task.move",
        PACKAGE + "Service.previous_endpoint", PACKAGE + "Volume.message", PACKAGE + "VolumePublishStatus.csi_node_id",
        PACKAGE + "NodeStatus.silent", PACKAGE + "NodeStatus.held", PACKAGE + "TaskStatus.loss",
        PACKAGE + "TaskStatus.reason", PACKAGE + "TaskStatus.activity", PACKAGE + "UpdateStatus.reason",
        PACKAGE + "Task.monitor", PACKAGE + "TaskStatus.monitored", PACKAGE + "ContainerStatus.exited_at",
        PACKAGE + "TaskStatus.node_was_away", PACKAGE + "SessionMessage.has_access_policy",
        PACKAGE + "SessionRequest.instance_id", PACKAGE + "SessionRequest.rejected_as_clone", PACKAGE + "SessionMessage.probe",
        PACKAGE + "HeartbeatRequest.time", PACKAGE + "HeartbeatRequest.probe",
        PACKAGE + "Task.gave_way", PACKAGE + "Task.waits_for_others", PACKAGE + "Service.waits_for_others",
        PACKAGE + "Service.scaling", PACKAGE + "CreateServiceRequest.count_source", PACKAGE + "UpdateServiceRequest.count_source",
        PACKAGE + "CreateServiceResponse.count_warning", PACKAGE + "UpdateServiceResponse.count_warning",
        PACKAGE + "UpdateServiceRequest.keep_generated_mounts",
        PACKAGE + "UpdateServiceRequest.skip_unchanged", PACKAGE + "UpdateServiceResponse.skipped_at",
        PACKAGE + "CreateServiceRequest.check_cluster", PACKAGE + "UpdateServiceRequest.check_cluster",
        PACKAGE + "CreateServiceResponse.advice", PACKAGE + "UpdateServiceResponse.advice",
        PACKAGE + "RemoveServiceResponse.warnings", PACKAGE + "UpdateNodeResponse.warnings",
        PACKAGE + "RemoveNodeResponse.warnings",
        PACKAGE + "UpdateServiceRequest.rollback_to", PACKAGE + "UpdateServiceRequest.resolve_image",
        PACKAGE + "ContainerSpec.resolved_image", PACKAGE + "Service.resolved_image",
        PACKAGE + "Service.scheduled_runs", PACKAGE + "Service.limited_run",
        PACKAGE + "Service.rollout", PACKAGE + "Task.task_set",
        PACKAGE + "Task.volume_claims",
        PACKAGE + "Task.copy_from_node_id", PACKAGE + "Task.copy_mounts", PACKAGE + "Cluster.user_ca",
        PACKAGE + "LogContext.task_name", PACKAGE + "SubscribeLogsRequest.past", PACKAGE + "SubscriptionMessage.past",
        PACKAGE + "Secret.former", PACKAGE + "Secret.still_to_replace",
        PACKAGE + "Config.former", PACKAGE + "Config.still_to_replace");
  }

  private static boolean ourOwn(FieldDescriptor field) {
    return field.getNumber() >= FIRST_OF_OUR_OWN;
  }

  private static SortedMap<String, SortedSet<String>> listed() throws IOException {
    SortedMap<String, SortedSet<String>> listed = new TreeMap<>();
    try (InputStream resource = WireContractTest.class.getResourceAsStream("/wire-contract.txt")) {
      SortedSet<String> current = null;
      for (String line : new String(resource.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        if (line.startsWith("  ")) {
          current.add(line.strip());
        } else {
          current = new TreeSet<>();
          assertThat(listed.put(line, current)).as("listed twice: " + line).isNull();
        }
      }
    }
    return listed;
  }

  private static void describe(Descriptor message, SortedMap<String, SortedSet<String>> compiled) {
    SortedSet<String> lines = new TreeSet<>();
    for (FieldDescriptor field : message.getFields().stream().filter(f -> !ourOwn(f)).toList()) {
      String oneof = field.getRealContainingOneof() == null ? "" : " in " + field.getRealContainingOneof().getName();
      lines.add(type(field) + " " + field.getName() + " = " + field.getNumber() + oneof);
    }
    compiled.put("message " + local(message.getFullName()), lines);
    message.getEnumTypes().forEach(enumeration -> describe(enumeration, compiled));
    message.getNestedTypes().stream().filter(nested -> !nested.getOptions().getMapEntry())
        .forEach(nested -> describe(nested, compiled));
  }

  private static void describe(EnumDescriptor enumeration, SortedMap<String, SortedSet<String>> compiled) {
    SortedSet<String> lines = new TreeSet<>();
    for (EnumValueDescriptor value : enumeration.getValues()) {
      lines.add(value.getName() + " = " + value.getNumber());
    }
    compiled.put("enum " + local(enumeration.getFullName()), lines);
  }

  private static void describe(ServiceDescriptor service, SortedMap<String, SortedSet<String>> compiled) {
    SortedSet<String> lines = new TreeSet<>();
    for (MethodDescriptor method : service.getMethods()) {
      TLSAuthorization allowed = method.getOptions().getExtension(PluginProto.tlsAuthorization);
      lines.add(method.getName()
          + " (" + stream(method.isClientStreaming()) + local(method.getInputType().getFullName()) + ")"
          + " -> (" + stream(method.isServerStreaming()) + local(method.getOutputType().getFullName()) + ")"
          + " roles " + (allowed.getInsecure() ? "insecure" : String.join(",", allowed.getRolesList())));
    }
    compiled.put("service " + local(service.getFullName()), lines);
  }

  private static String stream(boolean streaming) {
    return streaming ? "stream " : "";
  }

  private static String type(FieldDescriptor field) {
    if (field.isMapField()) {
      return "map<" + type(field.getMessageType().findFieldByNumber(1)) + ", "
          + type(field.getMessageType().findFieldByNumber(2)) + ">";
    }
    String name = switch (field.getJavaType()) {
      case MESSAGE -> local(field.getMessageType().getFullName());
      case ENUM -> local(field.getEnumType().getFullName());
      default -> field.getType().name().toLowerCase(java.util.Locale.ROOT);
    };
    return (field.isRepeated() ? "repeated " : "") + name;
  }

  private static String local(String fullName) {
    return fullName.startsWith(PACKAGE) ? fullName.substring(PACKAGE.length()) : fullName;
  }
}
