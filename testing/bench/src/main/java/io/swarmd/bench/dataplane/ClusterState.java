package io.swarmd.bench.dataplane;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.api.v1.NetworksMessage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The network state of a cluster with many services, each with ten tasks in one network. The tasks of the first two services
 * are real; the others exist only in the messages.
 */
final class ClusterState {

  static final int SERVICES = 1_000;
  static final int TASKS = 10;
  /** The service whose tasks run on the first machine, like the caller. */
  static final int NEAR = 0;
  /** The service whose tasks run on the second machine. */
  static final int FAR = 1;

  /** A service on the first machine, whose task calls the others. */
  static final int CALLING = 2;

  private static final int NODES = 50;
  private static final int FIRST_SERVICE = 10;
  private static final int FIRST_TASK = 2_000;
  private static final int FIRST_OTHER = 20_000;
  private static final Network NETWORK = network();

  private ClusterState() {}

  private static Network network() {
    Network.Builder network = Network.newBuilder().setId("shop");
    network.getSpecBuilder().getAnnotationsBuilder().setName("shop");
    network.getDriverStateBuilder().setName("overlay").putOptions("com.docker.network.driver.overlay.vxlanid_list", "4097");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.64.0.0/16").setGateway("10.64.0.1");
    return network.build();
  }

  private static String address(int number) {
    return "10.64." + number / 256 + "." + number % 256;
  }

  static String virtualAddress(int service) {
    return address(FIRST_SERVICE + service);
  }

  static String taskAddress(int service, int task) {
    return address(FIRST_TASK + service * TASKS + task);
  }

  /** A task of a service. */
  static Task task(int service, int task) {
    return in(Task.newBuilder().setId(taskId(service, task)).setServiceId("service" + service), taskAddress(service, task));
  }

  /** A task that belongs to no service. */
  static Task other(int number) {
    return in(Task.newBuilder().setId("other" + number), address(FIRST_OTHER + number));
  }

  private static Task in(Task.Builder task, String address) {
    return task.addNetworks(NetworkAttachment.newBuilder().setNetwork(NETWORK).addAddresses(address + "/16")).build();
  }

  private static String taskId(int service, int task) {
    return "s" + service + "t" + task;
  }

  /** The complete state, as at the start of a session. */
  static NetworksMessage all(long version) {
    NetworksMessage.Builder message = NetworksMessage.newBuilder().setComplete(true).setVersion(version);
    message.addChangesBuilder().setNetwork(CarriedNetwork.newBuilder().setNetworkId("shop").setNetwork(NETWORK));
    IntStream.rangeClosed(1, NODES).mapToObj(ClusterState::node).forEach(message::addChanges);
    IntFunction<NetworkChange> service = number -> NetworkChange.newBuilder().setService(NetworkService.newBuilder()
        .setServiceId("service" + number).setNetworkId("shop").setName("service" + number)
        .addVirtualAddresses(virtualAddress(number))).build();
    IntStream.range(0, SERVICES).mapToObj(service).forEach(message::addChanges);
    IntStream.range(0, SERVICES * TASKS)
        .forEach(task -> message.addChanges(endpoint(task / TASKS, task % TASKS, true)));
    return message.build();
  }

  private static NetworkChange node(int number) {
    return NetworkChange.newBuilder().setNode(NetworkNode.newBuilder()
        .setNodeId(Machine.id(number)).setDataAddress(Machine.address(number)).setReady(true)).build();
  }

  /** A change of one task that starts or stops accepting connections. */
  static NetworksMessage change(long version, int service, int task, boolean serving) {
    return NetworksMessage.newBuilder().setVersion(version).addChanges(endpoint(service, task, serving)).build();
  }

  /** The number of the machine that runs the tasks of a service. */
  private static int serving(int service) {
    return switch (service) {
      case NEAR, CALLING -> 1;
      case FAR -> 2;
      default -> 3 + service % (NODES - 2);
    };
  }

  private static NetworkChange endpoint(int service, int task, boolean serving) {
    return NetworkChange.newBuilder().setEndpoint(NetworkEndpoint.newBuilder()
        .setTaskId(taskId(service, task)).setNetworkId("shop").setServiceId("service" + service)
        .setNodeId(Machine.id(serving(service)))
        .addAddresses(taskAddress(service, task) + "/16").addNames("service" + service + "." + task)
        .setServing(serving)).build();
  }
}
