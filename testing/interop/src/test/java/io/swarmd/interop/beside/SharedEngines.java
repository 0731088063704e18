package io.swarmd.interop.beside;

import io.swarmd.interop.SharedSwarmExtension;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.SwarmBuilder;
import io.swarmd.interop.fixture.TaskExecutor;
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

  SharedEngines() {
    super(MachineSwarm.class);
  }

  @Override
  protected Started start(Class<?> parameterType) throws IOException {
    SwarmBuilder builder = MachineSwarm.builder().managers(1).workers(MACHINES - 1)
        .executor(TaskExecutor.containersOfInstalledEngine(ALLOW_TEST_REGISTRY));
    if (System.getenv("OTHER_ENGINE") != null) {
      builder.executorOn("m2", TaskExecutor.containers(ALLOW_TEST_REGISTRY, "--storage-driver=overlay2"))
          .executorOn("m3", TaskExecutor.containers(ALLOW_TEST_REGISTRY, "--feature=containerd-snapshotter=true"));
    }
    MachineSwarm machines = builder.start();
    return new Started(machines, List.of(machines));
  }
}
