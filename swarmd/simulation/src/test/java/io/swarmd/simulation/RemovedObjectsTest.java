package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateConfigResponse;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.ControlService;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.store.Table;
import io.swarmd.store.local.StoreLimits;
import io.swarmd.testtools.ObjectGraph;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No manager and no agent keeps the specs of removed services. {@code HeapSoakTest} measures real daemons. */
class RemovedObjectsTest {

  private static final String VARIABLE = "ONLY_IN=removed services";
  private static final int FILLER_BYTES = 1_000_000;

  /** These stand for disks, or record the run for the checks. */
  private static final List<String> NOT_OF_DAEMONS = List.of("io.swarmd.store.simulated.", "io.swarmd.simulation.check.",
      DeployedStack.class.getName());

  private final DeployedStack stack = new DeployedStack(1, 3);
  private final OutageCluster swarm = stack.swarm;
  private final ObjectGraph memory = ObjectGraph.of(swarm.cluster)
      .without(object -> NOT_OF_DAEMONS.stream().anyMatch(object.getClass().getName()::startsWith));

  @Test
  void nodesForgetRemovedServices() {
    List<String> services = swarm.createAllKinds();
    services.forEach(name -> swarm.update(name, RemovedObjectsTest::mark));
    deploy(1);
    swarm.cluster.group().depose();
    swarm.cluster.group().elect(1);
    swarm.converge();
    deploy(2);
    assertThat(memory.pathsTo(VARIABLE)).isNotEmpty();

    swarm.view().all(Table.SERVICE).stream().filter(service -> isMarked(service.getSpec())).forEach(service ->
        control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build(), ignored()));
    swarm.advance(20);
    replaceHistory();
    assertThat(memory.pathsTo(VARIABLE)).isEmpty();
  }

  private static ServiceSpec.Builder mark(ServiceSpec.Builder spec) {
    spec.getTaskBuilder().getContainerBuilder().addEnv(VARIABLE);
    return spec;
  }

  private static boolean isMarked(ServiceSpec spec) {
    return spec.getTask().getContainer().getEnvList().contains(VARIABLE);
  }

  private void deploy(int version) {
    stack.deploy(Stream.of("web", "db").map(key -> mark(stack.spec(key, version, Program.GOOD)))
        .toArray(ServiceSpec.Builder[]::new));
  }

  /** Managers keep their recent changes up to a limit. */
  private void replaceHistory() {
    CreateConfigRequest.Builder filler = CreateConfigRequest.newBuilder();
    filler.getSpecBuilder().setData(ByteString.copyFrom(new byte[FILLER_BYTES])).getAnnotationsBuilder().setName("filler");
    for (long written = 0; written <= StoreLimits.DEFAULT.historyBytes(); written += 2 * FILLER_BYTES) {
      control().createConfig(filler.build(), new Answers().<CreateConfigResponse>then(created ->
          control().removeConfig(RemoveConfigRequest.newBuilder().setConfigId(created.getConfig().getId()).build(), ignored())));
      swarm.advance(1);
    }
  }

  private ControlService control() {
    return swarm.control().orElseThrow();
  }

  private static <R> StreamObserver<R> ignored() {
    return new Answers().then(_ -> { });
  }
}
