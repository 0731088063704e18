package io.swarmd.interop;

import io.swarmd.api.ServiceSpec;
import io.swarmd.testtools.engine.EngineImage;
import java.util.List;

/** Creates the specs of test services. */
final class Services {

  /** A shell line that ends on SIGTERM. A plain {@code sleep} in a container would have to be killed. */
  static final String WAITING = "trap 'exit 0' TERM; while :; do sleep 1000 & wait; done";

  private Services() {}

  /** A service on Engines that runs until it is stopped. */
  static ServiceSpec.Builder waiting(String name, int replicas) {
    return running(name, replicas, WAITING);
  }

  /** A service that runs a shell line. */
  static ServiceSpec.Builder running(String name, int replicas, String line) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().setImage(EngineImage.NAME).addAllArgs(List.of("sh", "-c", line));
    return spec;
  }

  /** Restricts the service to one node. */
  static ServiceSpec.Builder on(String node, ServiceSpec.Builder spec) {
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==" + node);
    return spec;
  }
}
