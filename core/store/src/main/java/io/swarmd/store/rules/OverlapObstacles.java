package io.swarmd.store.rules;

import com.google.protobuf.TextFormat;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.network.HostNetwork;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.resource.Available;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Optional;
import java.util.stream.Stream;

/** Why two tasks of one replica cannot run at once, in a deploy or a move. Pure. */
public final class OverlapObstacles {

  private OverlapObstacles() {}

  /** A stock Engine sends traffic to every running task, and processes without networks compete for their ports. */
  public static Optional<String> ofNode(Node node) {
    return when(NetworkCarrier.of(node) != NetworkCarrier.SWARMD,
        "node " + NodeName.of(node) + " cannot switch traffic between tasks");
  }

  public static Optional<String> ofSpec(ServiceSpec spec, StoreView view) {
    return exceptMounts(spec, view).or(() -> ofMounts(spec));
  }

  /** Only the user knows whether two versions of a program can share their files. */
  public static Optional<String> ofMounts(ServiceSpec spec) {
    return ServiceTraits.writtenMount(spec).map(mount -> "it writes to its mount " + mount.getTarget());
  }

  /** What no update order overrides. */
  public static Optional<String> exceptMounts(ServiceSpec spec, StoreView view) {
    return when(VolumeWriter.isDatabase(spec), "it is a database")
        .or(() -> when(Sticky.isOn(spec), "it has the label " + Sticky.LABEL))
        .or(() -> when(writesToClusterVolume(spec), "it writes to a cluster volume"))
        .or(() -> when(!spec.hasReplicated(), "it is a global service"))
        .or(() -> when(NodeLoss.of(spec.getAnnotations()) != NodeLoss.REPLACE, "it has the label " + NodeLoss.LABEL))
        .or(() -> when(usesHostPorts(spec, view), "it uses ports of its node"))
        .or(() -> when(FixedAddresses.areSet(spec.getAnnotations()), "it has a fixed address"))
        .or(() -> when(usesDevices(spec), "it uses devices"))
        // The second set has other slot numbers.
        .or(() -> when(TextFormat.printer().printToString(spec.getTask()).contains(".Task.Slot"), "it uses its slot number"));
  }

  private static boolean usesHostPorts(ServiceSpec spec, StoreView view) {
    return spec.getEndpoint().getPortsList().stream().anyMatch(port -> port.getPublishMode() == PortConfig.PublishMode.HOST)
        || spec.getTask().getNetworksList().stream()
            .anyMatch(network -> view.get(Table.NETWORK, network.getTarget()).filter(HostNetwork::is).isPresent());
  }

  private static boolean usesDevices(ServiceSpec spec) {
    return Available.reservedBy(spec.getTask()).getGenericCount() > 0
        || Stream.of(ContainerSetting.GPUS, ContainerSetting.DEVICES).map(ContainerSetting::label)
            .anyMatch(spec.getAnnotations()::containsLabels);
  }

  private static boolean writesToClusterVolume(ServiceSpec spec) {
    return VolumeWriter.mounts(spec).stream().anyMatch(mount -> mount.getType() == Mount.Type.CLUSTER && !mount.getReadonly());
  }

  private static Optional<String> when(boolean applies, String reason) {
    return applies ? Optional.of(reason) : Optional.empty();
  }
}
