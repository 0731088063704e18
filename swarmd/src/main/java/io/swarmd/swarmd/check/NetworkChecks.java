package io.swarmd.swarmd.check;

import io.swarmd.api.Network;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.controlapi.status.NetworkStatuses;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.MachineRoutes;
import io.swarmd.model.status.NextStep;
import io.swarmd.network.DataPathPin;
import io.swarmd.network.NodeNetworks;
import io.swarmd.network.overlay.MachineAddresses;
import io.swarmd.network.overlay.Underlay;
import io.swarmd.swarmd.executor.Networks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Shows the network problems of {@code swarmctl status} on the node itself. It needs no manager. */
final class NetworkChecks {

  private static final String SUBJECT = "network";

  private NetworkChecks() {}

  static List<Finding> of(Path stateDirectory, MachineAddresses machine) {
    List<Finding> found = new ArrayList<>();
    new DataPathPin(stateDirectory).get().map(Underlay::address).filter(address -> !machine.has(address))
        .map(DataPathPin::missing).ifPresent(fault -> found.add(Finding.fail(SUBJECT, fault.getText(), fault.getNextStep())));
    NodeNetworks.saved(Networks.savedState(stateDirectory)).ifPresent(saved -> {
      saved.node().getDescription().getNetwork().getFaultsList().stream()
          .filter(fault -> fault.getCode() != NetworkFault.Code.ADDRESS_MISSING)
          .forEach(fault -> found.add(Finding.warn(SUBJECT, "last reported: " + fault.getText(), fault.getNextStep())));
      List<Subnet> routes = MachineRoutes.of(machine.report());
      saved.networks().forEach(network -> overlap(network, routes).ifPresent(found::add));
    });
    return found;
  }

  private static Optional<Finding> overlap(Network network, List<Subnet> routes) {
    String name = network.getSpec().getAnnotations().getName();
    return MachineRoutes.overlap(network, routes).map(overlap ->
        Finding.warn(SUBJECT, name + " " + NetworkStatuses.overlapText(overlap, "this machine"),
            NextStep.CHANGE_SUBNET.text()));
  }
}
