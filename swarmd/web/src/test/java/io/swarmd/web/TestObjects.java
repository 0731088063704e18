package io.swarmd.web;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.api.Volume;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Creates objects of imaginary swarms. */
public final class TestObjects {

  private static final long CPU = 1_000_000_000L;
  private static final long GIB = 1L << 30;
  private static final String STACK = "com.docker.stack.namespace";

  private TestObjects() {}

  private static Timestamp ago(long seconds) {
    return Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond() - seconds).build();
  }

  public static Node node(String id, NodeRole role) {
    Node.Builder node = Node.newBuilder().setId(id).setRole(role);
    node.getMetaBuilder().setCreatedAt(ago(86_400));
    node.getSpecBuilder().setAvailability(Availability.ACTIVE);
    node.getStatusBuilder().setState(NodeStatus.State.READY).setAddr("192.0.2." + (1 + Math.floorMod(id.hashCode(), 250)));
    node.getDescriptionBuilder().setHostname(id).getPlatformBuilder().setOs("linux").setArchitecture("x86_64");
    node.getDescriptionBuilder().getResourcesBuilder().setNanoCpus(8 * CPU).setMemoryBytes(32 * GIB);
    return node.build();
  }

  public static Node down(Node node) {
    return node.toBuilder().setStatus(node.getStatus().toBuilder().setState(NodeStatus.State.DOWN)
        .setMessage("heartbeat failure").setDownSince(ago(190))).build();
  }

  /** @param name with the stack's name before it if the service belongs to one: {@code shop_web} */
  public static Service service(String id, String name, long replicas) {
    Service.Builder service = Service.newBuilder().setId(id).setSpecVersion(Version.newBuilder().setIndex(1));
    service.getMetaBuilder().setCreatedAt(ago(7200)).setUpdatedAt(ago(7200));
    service.getSpecBuilder().getAnnotationsBuilder().setName(name);
    if (name.contains("_")) {
      service.getSpecBuilder().getAnnotationsBuilder().putLabels(STACK, name.substring(0, name.indexOf('_')));
    }
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(replicas);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("registry.example/" + name + ":1.4");
    service.getEndpointBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80)
        .setPublishedPort(30_000 + Math.floorMod(name.hashCode(), 2000)));
    return service.build();
  }

  public static Task task(String id, Service service, int slot, String nodeId, TaskState state) {
    Task.Builder task = Task.newBuilder().setId(id).setServiceId(service.getId()).setSlot(slot).setNodeId(nodeId)
        .setServiceAnnotations(service.getSpec().getAnnotations()).setSpec(service.getSpec().getTask())
        .setSpecVersion(service.getSpecVersion()).setDesiredState(TaskState.RUNNING);
    task.getMetaBuilder().setCreatedAt(ago(3600));
    task.getStatusBuilder().setState(state).setTimestamp(ago(3600));
    task.getSpecBuilder().getResourcesBuilder().getReservationsBuilder().setNanoCpus(CPU / 10).setMemoryBytes(GIB / 4);
    return task.build();
  }

  /** Creates a task that failed and was replaced. */
  public static Task failed(String id, Service service, int slot, String nodeId, String reason, long secondsAgo) {
    Task.Builder task = task(id, service, slot, nodeId, TaskState.FAILED).toBuilder().setDesiredState(TaskState.SHUTDOWN);
    task.getStatusBuilder().setErr(reason).setTimestamp(ago(secondsAgo));
    return task.build();
  }

  public static Task waiting(String id, Service service, int slot, String reason) {
    Task.Builder task = task(id, service, slot, "", TaskState.PENDING).toBuilder();
    task.getStatusBuilder().setErr(reason);
    return task.build();
  }

  public static Network network(String id, String name, String subnet) {
    Network.Builder network = Network.newBuilder().setId(id);
    network.getSpecBuilder().getAnnotationsBuilder().setName(name);
    network.getIpamBuilder().addConfigsBuilder().setSubnet(subnet);
    network.getDriverStateBuilder().setName("overlay");
    return network.build();
  }

  public static Secret secret(String id, String name) {
    Secret.Builder secret = Secret.newBuilder().setId(id);
    secret.getMetaBuilder().setCreatedAt(ago(90_000));
    secret.getSpecBuilder().getAnnotationsBuilder().setName(name);
    return secret.build();
  }

  /** @param reason the pending reason; empty for a created volume */
  public static Volume volume(String id, String name, String reason) {
    Volume.Builder volume = Volume.newBuilder().setId(id).setMessage(reason);
    volume.getMetaBuilder().setCreatedAt(ago(90_000));
    volume.getSpecBuilder().getDriverBuilder().setName("folders");
    volume.getSpecBuilder().getAnnotationsBuilder().setName(name);
    if (reason.isEmpty()) {
      volume.getVolumeInfoBuilder().setVolumeId("storage-" + id).setCapacityBytes(GIB);
    }
    return volume.build();
  }

  /** Creates a healthy swarm: three managers, workers, and tasks that are spread over the workers. */
  public static List<Message> swarm(int machines, int services, int tasks) {
    List<Message> objects = new ArrayList<>();
    for (int number = 1; number <= machines; number++) {
      objects.add(number <= 3 ? node("m" + number, NodeRole.MANAGER) : node("w" + (number - 3), NodeRole.WORKER));
    }
    for (int number = 0; number < services; number++) {
      int replicas = tasks / services + (number < tasks % services ? 1 : 0);
      Service service = service("service" + number, NAMES.get(number % NAMES.size())
          + (number < NAMES.size() ? "" : "-" + number / NAMES.size()), replicas);
      objects.add(service);
      for (int slot = 1; slot <= replicas; slot++) {
        String node = ((Node) objects.get((number * 7 + slot) % machines)).getId();
        objects.add(task("task" + number + "x" + slot, service, slot, node, TaskState.RUNNING));
      }
    }
    return objects;
  }

  private static final List<String> NAMES = List.of("shop_web", "shop_api", "shop_db", "shop_cache", "mail_smtp", "mail_queue",
      "monitoring_prometheus", "monitoring_grafana", "monitoring_loki", "billing_api", "billing_worker", "search_index",
      "search_query", "auth_proxy", "auth_store", "media_resize", "media_store", "reports_cron", "reports_export", "proxy");
}
