package io.swarmd.interop.beside;

import io.swarmd.interop.SharedSwarms;
import io.swarmd.interop.stack.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides a swarm that test classes share: the manager m1 and two workers, each with an Engine. Each class must leave exactly
 * these nodes, and no services. If {@code OTHER_ENGINE} names a later Engine, it runs on the workers, on m3 with the containerd
 * image store.
 */
final class SharedEngines implements BeforeAllCallback, AfterAllCallback, ParameterResolver {

  static final String LOCK = "three nodes with Engines";
  static final int MACHINES = 3;
  static final String ALLOW_TEST_REGISTRY = "--insecure-registry=198.51.100.0/24";

  record Cluster(MachineSwarm machines, Engines engines) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      machines.close();
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Machine.needPrograms();
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    SharedSwarms.leave(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Cluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return SharedSwarms.get(context, Cluster.class, SharedEngines::start);
  }

  private static Cluster start() {
    Engines engines = new Engines(SharedEngines::program);
    try {
      return new Cluster(MachineSwarm.start(1, MACHINES, engines), engines);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static List<String> program(String machine) {
    if (machine.equals("m1") || System.getenv("OTHER_ENGINE") == null) {
      return List.of("dockerd", ALLOW_TEST_REGISTRY);
    }
    String store = machine.equals("m2") ? "--storage-driver=overlay2" : "--feature=containerd-snapshotter=true";
    return Engine.program(ALLOW_TEST_REGISTRY, store);
  }
}
