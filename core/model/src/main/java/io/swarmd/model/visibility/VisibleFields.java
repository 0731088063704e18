package io.swarmd.model.visibility;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.v1.ScheduledCommands;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.model.reason.QuotedOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the text and bytes fields of stored objects that may be shown. A new field is hidden until somebody adds it here.
 * Numbers, times and enums are always visible. Callers may hide more.
 */
public final class VisibleFields {

  /**
   * Fields that anybody may see, even in a public bug report: their names by message, which is the first word of each line.
   * Missing on purpose: environments, options of drivers and mounts, which may hold passwords, and root certificates, as
   * people have put the CA's key into the same file.
   */
  private static final Map<String, Set<String>> PUBLIC = parse("""
      Annotations name
      Annotations.LabelsEntry key value
      Any type_url
      Blocker service node volume
      Certificate csr certificate cn
      Cluster id defaultAddressPool
      Cluster.BlacklistedCertificatesEntry key
      Config id
      ConfigReference config_id config_name
      ContainerSpec image command args hostname dir user groups stop_signal hosts capability_add capability_drop
      ContainerSpec.DNSConfig nameservers search options
      ContainerSpec.LabelsEntry key value
      ContainerSpec.SysctlsEntry key value
      ContainerSpec.Ulimit name
      ContainerStatus container_id
      DiscreteGenericResource kind
      Driver name
      Endpoint.VirtualIP network_id addr
      EngineDescription engine_version
      EngineDescription.LabelsEntry key value
      Extension id description
      FileTarget name uid gid
      GenericRuntimeSpec kind
      HealthConfig test
      IPAMConfig subnet range gateway
      IPAMConfig.ReservedEntry key value
      IndexEntry key val
      IssuanceStatus err
      LimitedRun exceeded
      MachineNetwork addresses routes unencrypted_node_ids
      ManagerStatus addr
      Mount source target
      Mount.VolumeOptions subpath
      Mount.VolumeOptions.LabelsEntry key value
      NamedGenericResource kind value
      Network id
      NetworkAttachment addresses aliases
      NetworkAttachmentConfig target aliases addresses
      NetworkAttachmentSpec container_id
      NetworkFault text next_step
      NetworkSpec network
      Node id
      NodeCSIInfo plugin_name node_id
      NodeCondition error
      NodeDescription hostname csi_controllers version
      NodeStatus message addr
      OutdatedCode programs proxy_task_ids
      Placement constraints
      Platform architecture os
      PluginDescription type name
      PortConfig name
      Privileges.CredentialSpec file registry config
      Privileges.SELinuxContext user role type level
      ReleasedAddress network_id address
      ResolvedImage reference digest id architectures
      Resource id kind
      ResourceReference resource_id
      Rollout.Trial canary_nodes failure
      RootCA ca_cert_hash
      ScheduledRuns schedule
      Secret id
      SecretReference secret_id secret_name
      Service id
      ServiceUsage service_id
      SpreadOver spread_descriptor
      StatusReason code task_id failure
      Task id service_id node_id copy_from_node_id
      TaskActivity phase last_cause last_code
      TaskGate problem
      TaskStatus message err applied_by
      Topology.SegmentsEntry key value
      TunnelAdmission public_key address refusal
      TunnelReport public_key outside_endpoint own_addresses unreachable_node_ids
      UpdateStatus message
      Volume id message
      VolumeAccessMode.MountVolume fs_type
      VolumeAttachment id source target
      VolumeInfo volume_id
      VolumePublishStatus node_id message csi_node_id
      VolumeSecret key secret
      VolumeSpec group
      """);

  /** Further fields that users of the cluster may see. */
  private static final Map<String, Set<String>> USERS = parse("""
      AcceptancePolicy.RoleAdmissionPolicy.Secret data alg
      Any value
      ConfigSpec data
      ContainerSpec env
      Driver.OptionsEntry key value
      ExternalCA url ca_cert
      ExternalCA.OptionsEntry key value
      JoinTokens worker manager
      Mount.TmpfsOptions options
      NetworkAttachment.DriverAttachmentOptsEntry key value
      NetworkAttachmentConfig.DriverAttachmentOptsEntry key value
      Node swarmd_beside
      NodeTLSInfo trust_root cert_issuer_subject cert_issuer_public_key
      Privileges.SeccompOpts profile
      RootCA ca_cert
      RootRotation ca_cert cross_signed_ca_cert
      VolumeAccessMode.MountVolume mount_flags
      VolumeInfo.VolumeContextEntry key value
      VolumePublishStatus.PublishContextEntry key value
      """);

  /** Messages that are removed as a whole, since hiding their text would leave meaningless shells. */
  private static final Set<String> SECRET_MESSAGES = Set.of("ContainerSpec.PullOptions", "EncryptionKey", "UserCA");

  /** Public fields that viewers do not get, as people write passwords into commands. */
  private static final Map<String, Set<String>> NOT_FOR_VIEWERS = parse("""
      ContainerSpec command args
      HealthConfig test
      """);

  /** Further fields that viewers get. Callers take private keys out of the certificates first. */
  private static final Map<String, Set<String>> VIEWERS = parse("""
      CommandEnd error
      Node swarmd_beside
      NodeTLSInfo trust_root cert_issuer_subject cert_issuer_public_key
      RootCA ca_cert
      ScheduledCommand name task
      """);

  /** Labels whose values are commands or their environment. */
  private static final Pattern COMMAND_LABEL = Pattern.compile("(?is)ofelia\\..*\\.(command|environment)");

  /** Errors of tasks, and copies of them. They may end with what a health check wrote, or with the command. */
  private static final Map<String, Set<String>> ERRORS = parse("""
      Rollout.Trial failure
      StatusReason failure
      TaskActivity last_cause
      TaskStatus message err
      UpdateStatus message
      """);

  private static final Filter FOR_USERS = new Filter(VisibleFields::isForUsers, false);
  private static final Filter FOR_VIEWERS = new Filter(
      field -> isPublic(field) && !contains(NOT_FOR_VIEWERS, field) || contains(VIEWERS, field), true);

  private VisibleFields() {}

  /** Whether viewers get no value of this label. */
  public static boolean isCommandLabel(String key) {
    return COMMAND_LABEL.matcher(key).matches();
  }

  /** Whether anybody may see this text or bytes field. */
  public static boolean isPublic(FieldDescriptor field) {
    return contains(PUBLIC, field);
  }

  /** Whether this public field holds a command, into which people write passwords. */
  public static boolean isCommand(FieldDescriptor field) {
    return contains(NOT_FOR_VIEWERS, field);
  }

  /** Whether this public field holds an error that needs {@link #withoutOutput}. */
  public static boolean isError(FieldDescriptor field) {
    return contains(ERRORS, field);
  }

  /** Whether users of the cluster may see this text or bytes field. */
  static boolean isForUsers(FieldDescriptor field) {
    return isPublic(field) || contains(USERS, field);
  }

  /**
   * Returns what users of the cluster may see of a stored object, of a part of one, or of a watch message. Messages with
   * hidden fields also lose the fields that this release does not know.
   */
  public static <M extends Message> M of(M message) {
    return FOR_USERS.apply(message);
  }

  /** Like {@link #of}, for those who may see an object but not its contents. Also takes the payloads of services' resources. */
  public static <M extends Message> M forViewers(M message) {
    return FOR_VIEWERS.apply(message);
  }

  /** Cuts an error off where it begins to repeat a command or what that has printed. Both may hold passwords. */
  public static String withoutOutput(String error) {
    return QuotedOutput.removeFrom(error);
  }

  /** Returns all listed fields, as {@code Message.field}. */
  static Stream<String> listed() {
    return Stream.of(PUBLIC, USERS).flatMap(list -> list.entrySet().stream())
        .flatMap(message -> message.getValue().stream().map(field -> message.getKey() + "." + field));
  }

  /** Returns a message's name without its package. */
  static String name(Descriptor message) {
    return message.getFullName().substring(message.getFile().getPackage().length() + 1);
  }

  /** Tests for the fields in a list whose lines each name a message, and then its fields. */
  public static Predicate<FieldDescriptor> listed(String list) {
    Map<String, Set<String>> fields = parse(list);
    return field -> contains(fields, field);
  }

  private static boolean contains(Map<String, Set<String>> list, FieldDescriptor field) {
    return list.getOrDefault(name(field.getContainingType()), Set.of()).contains(field.getName());
  }

  private static Map<String, Set<String>> parse(String list) {
    return list.lines().map(line -> line.split(" ", 2))
        .collect(Collectors.toMap(words -> words[0], words -> Set.of(words[1].split(" "))));
  }

  /** Removes what one kind of reader may not see. */
  private static final class Filter {

    private final Predicate<FieldDescriptor> visible;
    private final boolean hidesCommands;
    /** By message type, the fields that are hidden or contain hidden fields; most types have none and need no copy. */
    private final Map<Descriptor, List<FieldDescriptor>> hiding = new HashMap<>();

    Filter(Predicate<FieldDescriptor> visible, boolean hidesCommands) {
      this.visible = visible;
      this.hidesCommands = hidesCommands;
      findHiding(WatchMessage.getDescriptor()); // contains every kind of stored object
      findHiding(ServiceVersions.getDescriptor());
      findHiding(ScheduledCommands.getDescriptor());
    }

    @SuppressWarnings("unchecked")
    <M extends Message> M apply(M message) {
      List<FieldDescriptor> fields = hiding.get(message.getDescriptorForType());
      if (fields == null) {
        throw new IllegalArgumentException(message.getDescriptorForType().getFullName() + " is not part of a stored object");
      }
      if (fields.isEmpty()) {
        return message;
      }
      Message.Builder shown = message.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
      for (FieldDescriptor field : fields) {
        if (isHidden(field)) {
          shown.clearField(field);
        } else if (mayHaveOutput(field)) {
          shown.setField(field, withoutOutput((String) message.getField(field)));
        } else if (field.isRepeated()) {
          shown.setField(field, ((List<?>) message.getField(field)).stream()
              .map(part -> mayHaveCommands(field) ? withoutCommand((Message) part) : apply((Message) part)).toList());
        } else if (message.hasField(field)) {
          shown.setField(field, apply((Message) message.getField(field)));
        }
      }
      return (M) shown.build();
    }

    private boolean mayHaveCommands(FieldDescriptor field) {
      return hidesCommands && field.isMapField() && field.getName().equals("labels");
    }

    private boolean mayHaveOutput(FieldDescriptor field) {
      return hidesCommands && contains(ERRORS, field);
    }

    private static Message withoutCommand(Message label) {
      List<FieldDescriptor> keyAndValue = label.getDescriptorForType().getFields();
      return isCommandLabel((String) label.getField(keyAndValue.getFirst()))
          ? label.toBuilder().setField(keyAndValue.getLast(), "(hidden)").build() : label;
    }

    private boolean isHidden(FieldDescriptor field) {
      return switch (field.getJavaType()) {
        case STRING, BYTE_STRING -> !visible.test(field);
        case MESSAGE -> SECRET_MESSAGES.contains(name(field.getMessageType()))
            || field.isMapField() && isHidden(field.getMessageType().getFields().getFirst());
        default -> false;
      };
    }

    private List<FieldDescriptor> findHiding(Descriptor message) {
      List<FieldDescriptor> found = hiding.get(message);
      if (found == null) {
        found = message.getFields().stream().filter(field -> isHidden(field)
            || field.getJavaType() == JavaType.MESSAGE && !findHiding(field.getMessageType()).isEmpty()
            || mayHaveCommands(field) || mayHaveOutput(field)).toList();
        hiding.put(message, found);
      }
      return found;
    }
  }
}
