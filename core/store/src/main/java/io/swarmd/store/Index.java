package io.swarmd.store;

import com.google.protobuf.Message;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumeSecret;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.Renames;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.model.rollout.ServingVersion;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.TraefikUse;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An index: finds the objects of a table by a key other than the id (scheduling sheet, 4.1; only the indexes that are used here).
 * An object may have any number of keys. Objects with the same key are ordered by id.
 *
 * @param table the table that is indexed
 * @param name for messages
 * @param keys returns the keys of an object
 */
public record Index<T extends Message>(Table<T> table, String name, Function<T, List<String>> keys) {

  public static final Index<Task> TASK_BY_SERVICE = new Index<>(Table.TASK, "service",
      t -> unlessEmpty(t.getServiceId()));
  public static final Index<Task> TASK_BY_NODE = new Index<>(Table.TASK, "node", t -> unlessEmpty(t.getNodeId()));
  /** Keys are made by {@link #slotKey}. */
  public static final Index<Task> TASK_BY_SLOT = new Index<>(Table.TASK, "slot",
      t -> t.getServiceId().isEmpty() ? List.of() : slotKeys(t));
  /** Tasks that are to be removed but may still run. Others have no key. */
  public static final Index<Task> LEAVING_TASK_BY_SERVICE = new Index<>(Table.TASK, "leaving",
      t -> TaskStates.leaving(t) && TaskStates.onAgent(t) ? unlessEmpty(t.getServiceId()) : List.of());
  /** By the network ids in the task's spec. */
  public static final Index<Task> TASK_BY_NETWORK = new Index<>(Table.TASK, "network",
      t -> targets(t.getSpec().getNetworksList()));
  public static final Index<Task> TASK_BY_SECRET = new Index<>(Table.TASK, "secret",
      t -> keys(t.getSpec().getContainer().getSecretsList(), SecretReference::getSecretId));
  public static final Index<Task> TASK_BY_CONFIG = new Index<>(Table.TASK, "config",
      t -> keys(t.getSpec().getContainer().getConfigsList(), ConfigReference::getConfigId));
  /** By the cluster volumes that the task was given with its node. */
  public static final Index<Task> TASK_BY_VOLUME = new Index<>(Table.TASK, "volume",
      t -> keys(t.getVolumesList(), VolumeAttachment::getId));
  /** By the nodes on which the volume is, or is about to be. */
  public static final Index<Volume> VOLUME_BY_NODE = new Index<>(Table.VOLUME, "node",
      v -> keys(v.getPublishStatusList(), VolumePublishStatus::getNodeId));
  /** By the networks of the task template, or of the service itself when the template has none. */
  public static final Index<Service> SERVICE_BY_NETWORK = new Index<>(Table.SERVICE, "network", s ->
      targets(s.getSpec().getTask().getNetworksCount() > 0
          ? s.getSpec().getTask().getNetworksList() : s.getSpec().getNetworksList()));
  public static final Index<Service> SERVICE_BY_SECRET = new Index<>(Table.SERVICE, "secret",
      s -> keys(inUse(s, ContainerSpec::getSecretsList), SecretReference::getSecretId));
  public static final Index<Service> SERVICE_BY_CONFIG = new Index<>(Table.SERVICE, "config",
      s -> keys(inUse(s, ContainerSpec::getConfigsList), ConfigReference::getConfigId));
  /** By the secrets and configs that the present or the previous spec refers to. */
  public static final Index<Service> SERVICE_BY_DEPENDENCY = new Index<>(Table.SERVICE, "dependency",
      s -> dependencies(s.getSpec().getTask(), s.getPreviousSpec().getTask()));
  /** By the services that have to be ready before it starts. Keys are made by {@link #nameKey}. */
  public static final Index<Service> SERVICE_BY_START_ORDER = new Index<>(Table.SERVICE, "start order",
      s -> keys(StartOrder.of(s.getSpec().getAnnotations()), other -> nameKey(other.name(s.getSpec().getAnnotations()))));
  private static final int PORTS_PER_KEY = 32;

  /** By the ports that it asks for or was given, of any protocol, and their neighbors: see {@link #portKey}. */
  public static final Index<Service> SERVICE_BY_PORT = new Index<>(Table.SERVICE, "port", Index::ports);
  public static final Index<Service> SERVICE_BY_STACK = new Index<>(Table.SERVICE, "stack",
      s -> unlessEmpty(Stack.of(s.getSpec().getAnnotations())));

  public static final Index<Service> SERVICE_BY_GROUP = new Index<>(Table.SERVICE, "group",
      s -> unlessEmpty(PlacementGroup.key(s.getSpec().getAnnotations()).orElse("")));
  /** The one key of {@link #SERVICE_BY_ROUTE}. */
  public static final String ROUTED = "routed";
  /** Services with routes, also those in Traefik's labels. Others have no key. */
  public static final Index<Service> SERVICE_BY_ROUTE = new Index<>(Table.SERVICE, "route",
      s -> ServingVersion.specs(s).stream()
          .anyMatch(spec -> spec.getAnnotations().containsLabels(Route.LABEL) || TraefikUse.hasLabels(spec))
          ? List.of(ROUTED) : List.of());

  /** By the names of the volumes that it has labels for backups on. */
  public static final Index<Service> SERVICE_BY_BACKUP = new Index<>(Table.SERVICE, "backup",
      s -> List.copyOf(BackupLabels.of(s.getSpec()).keySet()));
  /** By the names of the volumes and the paths of the directories that it mounts. */
  public static final Index<Service> SERVICE_BY_MOUNT = new Index<>(Table.SERVICE, "mount",
      s -> hasMounts(s.getSpec().getTask()) ? sources(s.getSpec()) : List.of());

  /** Tasks that have not ended, by the volumes and directories that they write to. */
  public static final Index<Task> TASK_BY_WRITABLE_MOUNT = new Index<>(Table.TASK, "writable mount",
      t -> hasMounts(t.getSpec()) && !TaskStates.terminal(t) ? keys(VolumeWriter.of(t), w -> w.sources().getFirst()) : List.of());

  /** The keys of these two are {@link Renames#patterns}. */
  public static final Index<Service> SERVICE_BY_VOLUME_PATTERN = new Index<>(Table.SERVICE, "volume pattern",
      s -> hasMounts(s.getSpec().getTask()) ? Renames.patterns(s.getSpec()) : List.of());
  public static final Index<Resource> HOME_BY_VOLUME_PATTERN = new Index<>(Table.RESOURCE, "volume pattern",
      r -> Home.of(r).filter(home -> Replica.in(home.name()).isEmpty()).map(home -> Renames.patterns(home.name()))
          .orElse(List.of()));

  public static final Index<Resource> HOME_BY_NODE = new Index<>(Table.RESOURCE, "home",
      r -> Home.of(r).map(home -> unlessEmpty(home.nodeId())).orElse(List.of()));

  /** The backups, restores and tests in progress, by {@link BackupOperations#keys}. */
  public static final Index<Resource> OPERATION_BY_SUBJECT = new Index<>(Table.RESOURCE, "subject",
      r -> BackupOperations.of(r).map(BackupOperations::keys).orElse(List.of()));

  public static final Index<Volume> VOLUME_BY_SECRET = new Index<>(Table.VOLUME, "secret",
      v -> keys(v.getSpec().getSecretsList(), VolumeSecret::getSecret));
  /** Former secrets by the name they had; see {@link Table#isFormer}. Keys are made by {@link #nameKey}. */
  public static final Index<Secret> FORMER_SECRET = new Index<>(Table.SECRET, "former",
      s -> s.getFormer() ? List.of(nameKey(s.getSpec().getAnnotations().getName())) : List.of());
  public static final Index<Config> FORMER_CONFIG = new Index<>(Table.CONFIG, "former",
      c -> c.getFormer() ? List.of(nameKey(c.getSpec().getAnnotations().getName())) : List.of());
  /** The logins for a registry, by its host. */
  public static final Index<Secret> SECRET_BY_REGISTRY = new Index<>(Table.SECRET, "registry",
      s -> s.getFormer() ? List.of() : RegistryLogin.registry(s.getSpec()).stream().toList());
  /** The renewed logins, by the name of their user. */
  public static final Index<Secret> LOGIN_BY_USER = new Index<>(Table.SECRET, "login", RenewedLogins::userOf);
  /** Keys are made by {@link #kindKey}. */
  public static final Index<Resource> RESOURCE_BY_KIND = new Index<>(Table.RESOURCE, "kind",
      r -> unlessEmpty(kindKey(r.getKind())));
  /** The histories of services and stacks, by the secrets and configs of their former versions. */
  public static final Index<Resource> HISTORY_BY_DEPENDENCY = new Index<>(Table.RESOURCE, "dependency",
      r -> StackRecord.of(r).map(StackRecord::files).orElseGet(() -> ServiceHistory.dependencies(r)));

  /** The one key of the indexes of internal records that cannot be parsed. */
  public static final String UNREADABLE = "unreadable";
  public static final Index<Resource> UNREADABLE_RESOURCE = new Index<>(Table.RESOURCE, UNREADABLE, Index::ifUnreadable);
  public static final Index<Secret> UNREADABLE_SECRET = new Index<>(Table.SECRET, UNREADABLE, Index::ifUnreadable);
  /** The one key of {@link #NODE_BY_ROLE}. */
  public static final String MANAGERS = "managers";
  /** Nodes that are managers, or are about to be. Workers have no key. */
  public static final Index<Node> NODE_BY_ROLE = new Index<>(Table.NODE, "role",
      n -> n.getRole() == NodeRole.MANAGER || n.getSpec().getDesiredRole() == NodeRole.MANAGER ? List.of(MANAGERS) : List.of());

  /** All indexes except id and name, which every table has. */
  public static final List<Index<?>> ALL = List.of(TASK_BY_SERVICE, TASK_BY_NODE, TASK_BY_SLOT, TASK_BY_NETWORK,
      TASK_BY_SECRET, TASK_BY_CONFIG, TASK_BY_VOLUME, SERVICE_BY_NETWORK, SERVICE_BY_SECRET, SERVICE_BY_CONFIG,
      SERVICE_BY_DEPENDENCY, SERVICE_BY_START_ORDER, RESOURCE_BY_KIND, VOLUME_BY_NODE, VOLUME_BY_SECRET, FORMER_SECRET,
      FORMER_CONFIG, SECRET_BY_REGISTRY, SERVICE_BY_PORT, NODE_BY_ROLE, HISTORY_BY_DEPENDENCY, SERVICE_BY_ROUTE,
      SERVICE_BY_STACK, SERVICE_BY_GROUP, LOGIN_BY_USER,
      SERVICE_BY_BACKUP, UNREADABLE_RESOURCE, UNREADABLE_SECRET, SERVICE_BY_MOUNT, TASK_BY_WRITABLE_MOUNT,
      SERVICE_BY_VOLUME_PATTERN, HOME_BY_VOLUME_PATTERN, HOME_BY_NODE, LEAVING_TASK_BY_SERVICE,
      OPERATION_BY_SUBJECT);

  /**
   * The key of a slot in {@link #TASK_BY_SLOT}: service and node, or service and slot number for slots that are not tied to a
   * node (replicated services and jobs).
   */
  public static String slotKey(String serviceId, long slot, String nodeId) {
    return serviceId + "|" + (nodeId.isEmpty() ? Long.toUnsignedString(slot) : "@" + nodeId);
  }

  public static String slotKey(Slot slot) {
    return slotKey(slot.serviceId(), slot.number(), slot.nodeId());
  }

  /** The key of a kind in {@link #RESOURCE_BY_KIND}; kinds are compared without case. */
  public static String kindKey(String kind) {
    return kind.toLowerCase(Locale.ROOT);
  }

  /** A job's task without a slot number may belong to its node or to the first slot of a replicated job, so it gets both keys. */
  private static List<String> slotKeys(Task task) {
    String numbered = slotKey(task.getServiceId(), task.getSlot(), "");
    if (task.getSlot() != 0 || task.getNodeId().isEmpty()) {
      return List.of(numbered);
    }
    String onNode = slotKey(task.getServiceId(), 0, task.getNodeId());
    return task.hasJobIteration() ? List.of(numbered, onNode) : List.of(onNode);
  }

  /** The key of a name in the indexes that have names; they are compared without case. */
  public static String nameKey(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** The keys of published ports in {@link #SERVICE_BY_PORT}. */
  public static List<String> portKeys(List<PortConfig> ports) {
    BitSet blocks = new BitSet();
    ports.stream().filter(port -> port.getPublishedPort() != 0).forEach(port -> blocks.set(portBlock(port.getPublishedPort())));
    return blocks.stream().mapToObj(Integer::toString).toList();
  }

  /** Neighboring ports share a key, so that a range needs few. */
  public static String portKey(int port) {
    return Integer.toString(portBlock(port));
  }

  private static int portBlock(int port) {
    return (port & 0xFFFF) / PORTS_PER_KEY;
  }

  private static List<String> ports(Service service) {
    List<PortConfig> asked = service.getSpec().getEndpoint().getPortsList();
    List<PortConfig> given = ServingVersion.allocatedPorts(service);
    return asked.isEmpty() && given.isEmpty() ? List.of() : portKeys(Stream.concat(asked.stream(), given.stream()).toList());
  }

  private static boolean hasMounts(TaskSpec spec) {
    return spec.getContainer().getMountsCount() > 0;
  }

  private static List<String> sources(ServiceSpec spec) {
    return VolumeWriter.mounts(spec).stream().flatMap(mount -> VolumeWriter.sources(mount, spec).stream()).distinct().toList();
  }

  private static List<String> ifUnreadable(Message object) {
    return InternalRecord.isUnreadable(object) ? List.of(UNREADABLE) : List.of();
  }

  private static List<String> unlessEmpty(String key) {
    return key.isEmpty() ? List.of() : List.of(key);
  }

  private static List<String> targets(List<NetworkAttachmentConfig> networks) {
    return keys(networks, NetworkAttachmentConfig::getTarget);
  }

  /** During a rollout, new tasks are made of the previous spec too. */
  private static <R> List<R> inUse(Service service, Function<ContainerSpec, List<R>> references) {
    List<R> present = references.apply(service.getSpec().getTask().getContainer());
    return !SlotVersions.differ(service) ? present
        : Stream.concat(present.stream(), references.apply(service.getPreviousSpec().getTask().getContainer()).stream()).toList();
  }

  private static List<String> dependencies(TaskSpec... specs) {
    List<String> ids = new ArrayList<>();
    for (TaskSpec spec : specs) {
      spec.getContainer().getSecretsList().forEach(secret -> ids.add(secret.getSecretId()));
      spec.getContainer().getConfigsList().forEach(config -> ids.add(config.getConfigId()));
      spec.getResourceReferencesList().forEach(reference -> ids.add(reference.getResourceId()));
    }
    return ids.isEmpty() ? List.of() : ids.stream().distinct().toList();
  }

  /** Most objects refer to nothing; for those this allocates nothing. */
  private static <R> List<String> keys(List<R> references, Function<R, String> key) {
    return references.isEmpty() ? List.of() : references.stream().map(key).distinct().toList();
  }
}
