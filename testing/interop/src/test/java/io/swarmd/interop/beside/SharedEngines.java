package io.swarmd.interop.beside;

import io.swarmd.interop.SharedSwarmExtension;
import io.swarmd.interop.stack.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import java.io.IOException;
import java.util.List;

/**
 * Provides a swarm that test classes share: the manager m1 and two workers, each with an Engine. Each class must leave exactly
 * these nodes, and no services. If {@code OTHER_ENGINE} names a later Engine, it runs on the workers, on m3 with the containerd
 * image store.
 */
final class SharedEngines extends SharedSwarmExtension {

  static final String LOCK = "three nodes with Engines";
  static final int MACHINES = 3;
  static final String ALLOW_TEST_REGISTRY = "--insecure-registry=192.168.100.0/24";

  record Cluster(MachineSwarm machines, Engines engines) {}

  SharedEngines() {
    super(Cluster.class);
  }

  @Override
  protected Started start(Class<?> parameterType) throws IOException {
    Engines engines = new Engines(SharedEngines::program);
    MachineSwarm machines = MachineSwarm.start(1, MACHINES, engines);
    return new Started(machines, List.of(new Cluster(machines, engines)));
  }

  private static List<String> program(String machine) {
    if (machine.equals("m1") || System.getenv("OTHER_ENGINE") == null) {
      return List.of("dockerd", ALLOW_TEST_REGISTRY);
    }
    String store = machine.equals("m2") ? "--storage-driver=overlay2" : "--feature=containerd-snapshotter=true";
    return Engine.program(ALLOW_TEST_REGISTRY, store);
  }
}
