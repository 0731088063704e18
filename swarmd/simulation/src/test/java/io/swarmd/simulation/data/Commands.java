package io.swarmd.simulation.data;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.DrainNodesRequest;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.api.v1.MoveHomesRequest;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.controlapi.ControlService;
import io.swarmd.controlapi.data.VolumeHomesService;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The calls that the commands of docker and swarmctl make. Refusals are ignored, as a careless operator would. */
record Commands(DataSwarm swarm, Set<Protection> disabled) {
  private ControlService control() {
    return swarm.leader().control().orElseThrow();
  }

  private VolumeHomesService homes() {
    return swarm.leader().homes().orElseThrow();
  }

  void createHomes() {
    CreateHomesRequest.Builder request = CreateHomesRequest.newBuilder();
    Stream.of(App.DATABASE, App.SEARCH).forEach(app -> request.addGroupsBuilder().addNames(app.volume()));
    swarm.call(swarm.leader()::createHomes, request.build());
  }

  void createHomes(List<String> together) {
    swarm.call(swarm.leader()::createHomes,
        CreateHomesRequest.newBuilder().addGroups(HomeGroup.newBuilder().addAllNames(together)).build());
  }

  /** Creates or updates the service with the spec's name. */
  void deploy(ServiceSpec.Builder spec) {
    if (disabled.contains(Protection.SINGLE_WRITER)) {
      spec.getAnnotationsBuilder().putLabels("swarmd.shared-volumes", "true");
    }
    if (disabled.contains(Protection.GENERATED_MOUNTS)) {
      spec.getTaskBuilder().getContainerBuilder().getMountsBuilderList().stream().filter(mount -> mount.getSource().isEmpty())
          .forEach(mount -> mount.getVolumeOptionsBuilder().putLabels(VolumeNames.LABEL, "false"));
    }
    swarm.view().byName(Table.SERVICE, spec.getAnnotations().getName()).stream().findFirst().ifPresentOrElse(
        stored -> swarm.call(control()::updateService, UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
            .setServiceVersion(stored.getMeta().getVersion()).setSpec(spec).build()),
        () -> swarm.call(control()::createService, CreateServiceRequest.newBuilder().setSpec(spec).build()));
  }

  void update(App app, Consumer<ServiceSpec.Builder> change) {
    for (Service service : swarm.services(app)) {
      ServiceSpec.Builder spec = service.getSpec().toBuilder();
      change.accept(spec);
      deploy(spec);
    }
  }

  void rollBack(App app) {
    swarm.services(app).forEach(stored -> swarm.call(control()::updateService, UpdateServiceRequest.newBuilder()
        .setServiceId(stored.getId()).setServiceVersion(stored.getMeta().getVersion()).setSpec(stored.getSpec())
        .setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build()));
  }

  void remove(App app) {
    swarm.services(app).forEach(service ->
        swarm.call(control()::removeService, RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build()));
  }

  void setAvailability(String nodeId, Availability availability) {
    Node node = swarm.view().get(Table.NODE, nodeId).orElseThrow();
    swarm.call(control()::updateNode, UpdateNodeRequest.newBuilder().setNodeId(nodeId).setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec().toBuilder().setAvailability(availability)).build());
  }

  void drainAndMove(String nodeId) {
    swarm.call(homes()::drainNodes,
        DrainNodesRequest.newBuilder().addNodeIds(nodeId).addMoves(MoveHomesRequest.newBuilder().setNodeId(nodeId)).build());
  }

  /** @param nodeId empty to forget the home */
  boolean setHome(App app, String nodeId) {
    // Forgetting an unused volume deletes its home, and the leader then searches for it again.
    return swarm.services(app).stream().anyMatch(service -> service.getSpec().getReplicated().getReplicas() > 0)
        && swarm.call(homes()::setHome,
            SetHomeRequest.newBuilder().setName(app.volume()).setNodeId(nodeId).setAcceptData(true).build());
  }
}
