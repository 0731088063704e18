package io.swarmd.swarmctl.report;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.model.visibility.VisibleFields;
import java.util.List;
import java.util.function.Predicate;

/**
 * Selects the fields of a report. Numbers, times and enums stay; a text that is not listed here is hidden. This is stricter than
 * {@link VisibleFields}, as Compose interpolates variables into commands, labels and paths.
 */
record FieldFilter(TextFilter texts) {

  private static final String HIDDEN = "REDACTED";
  /** Names, ids, addresses and swarmd's own codes. */
  private static final Predicate<FieldDescriptor> SHOWN = VisibleFields.listed("""
      Annotations name
      Blocker service node volume
      ConfigReference config_id config_name
      ContainerSpec image
      ContainerStatus container_id
      Driver name
      Endpoint.VirtualIP network_id addr
      EngineDescription engine_version
      HistoryEvent type kind stack node_id task_id
      IPAMConfig subnet range gateway
      MachineNetwork addresses routes
      ManagerStatus addr
      Network id
      NetworkAttachment addresses
      NetworkAttachmentConfig target
      Node id
      NodeDescription hostname version
      NodeStatus addr
      ObjectStatus kind stack service_id state action task_id
      OutdatedCode programs proxy_task_ids
      Platform architecture os
      PluginDescription type name
      SecretReference secret_id secret_name
      Service id
      ServiceUsage service_id
      StatusReason code task_id
      Task id service_id node_id copy_from_node_id
      TaskActivity phase last_code
      TunnelReport own_addresses unreachable_node_ids
      """);
  /** What swarmd writes. It may quote values; the name of a route is one. */
  private static final Predicate<FieldDescriptor> FILTERED = VisibleFields.listed("""
      EngineDescription.LabelsEntry value
      HistoryEvent name text
      ListStatusesResponse incomplete
      NetworkFault text next_step
      NodeCondition error
      NodeStatus message
      ObjectStatus id name reason next_step cause last_result
      Rollout.Trial failure
      StatusReason failure
      TaskActivity last_cause
      TaskGate problem
      TaskStatus message err
      UpdateStatus message
      """);
  /** They only repeat other fields. */
  private static final Predicate<FieldDescriptor> OMITTED = VisibleFields.listed("ObjectStatus alerts");

  /** Call this for all objects first: the texts of one may quote the values of another. */
  void learn(Message object) {
    object.getAllFields().forEach((field, content) -> items(field, content).forEach(item -> {
      if (item instanceof Message part) {
        learn(part);
      } else if (item instanceof String name && SHOWN.test(field)) {
        texts.allow(name);
      } else if (item instanceof String value && !isFiltered(field)) {
        texts.forbid(value);
        texts.forbid(value.substring(value.indexOf('=') + 1));
      }
    }));
  }

  Message filter(Message object) {
    Message.Builder result = object.newBuilderForType();
    object.getAllFields().forEach((field, content) -> items(field, content).forEach(item -> {
      if (field.isRepeated()) {
        result.addRepeatedField(field, filter(field, item));
      } else {
        result.setField(field, filter(field, item));
      }
    }));
    return result.build();
  }

  private Object filter(FieldDescriptor field, Object item) {
    return switch (item) {
      case Message part -> filter(part);
      case String text -> SHOWN.test(field) ? text : isFiltered(field) ? texts.filter(text) : HIDDEN;
      default -> item;
    };
  }

  private static boolean isFiltered(FieldDescriptor field) {
    return FILTERED.test(field) || (field.getContainingType().getOptions().getMapEntry() && field.getName().equals("key"));
  }

  private static List<?> items(FieldDescriptor field, Object content) {
    return (content instanceof List<?> list ? list : List.of(content)).stream()
        .filter(item -> !(item instanceof ByteString || item instanceof Any || OMITTED.test(field))).toList();
  }
}
