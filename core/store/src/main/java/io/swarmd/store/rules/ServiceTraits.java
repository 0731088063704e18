package io.swarmd.store.rules;

import io.swarmd.api.Mount;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig;
import io.swarmd.model.data.MountKind;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.stack.StoredStacks;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ports, routes and data of one version of a service. Pure. */
public record ServiceTraits(Service service, StoreView view) {

  public ServiceSpec spec() {
    return service.getSpec();
  }

  /** The routes that lead to its tasks, also those in Traefik's labels. */
  public List<Route> routes() {
    Service version = service.toBuilder().clearRollout().build();
    return UnreadableRecordException.skipping(() -> RouteTable.requestedBy(version, view)).orElse(List.of()).stream()
        .filter(route -> route.redirect().isEmpty()).toList();
  }

  public int portOf(Route route) {
    return route.portIn(spec().getEndpoint());
  }

  /** The TCP ports in the container that published ports and routes lead to. */
  public SortedSet<Integer> declaredPorts() {
    Stream<Integer> published = spec().getEndpoint().getPortsList().stream()
        .filter(port -> port.getProtocol() == PortConfig.Protocol.TCP).map(PortConfig::getTargetPort);
    return Stream.concat(published, routes().stream().map(this::portOf)).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Why deploys and moves leave the service to its own settings, and do not verify it. */
  public Optional<String> ownUpdateRules() {
    if (DeployLabels.optsOut(spec())) {
      return Optional.of("it has the label " + DeployLabels.VERIFY + "=false");
    }
    if (RolloutPolicy.of(spec()).isPresent()) {
      return Optional.of("it has its own canary or blue-green settings");
    }
    return spec().hasUpdate() && !DeployLabels.optsIn(spec()) ? Optional.of("it has its own update_config") : Optional.empty();
  }

  /** Whether its stack is verified, and it has no rules of its own. */
  public boolean isVerified() {
    String stack = Stack.of(spec().getAnnotations());
    return !stack.isEmpty() && ownUpdateRules().isEmpty()
        && StoredStacks.history(view, stack).filter(StackRecord::isVerified).isPresent();
  }

  /** Empty if the service leaves the order to the deploy. */
  public Optional<UpdateConfig.UpdateOrder> chosenOrder() {
    return spec().hasUpdate() ? Optional.of(spec().getUpdate().getOrder()) : Optional.empty();
  }

  /** The first mount whose files an old and a new task would both write. */
  public static Optional<Mount> writtenMount(ServiceSpec spec) {
    return VolumeWriter.mounts(spec).stream().filter(mount -> MountKind.of(mount, spec).outlivesTask()).findFirst();
  }

  /** Whether the task has data on its node, pinned or not. */
  public static boolean hasData(Task task, StoreView view) {
    return Sticky.isOn(view.get(Table.SERVICE, task.getServiceId())) || !Homes.of(task, view).isEmpty()
        || task.getVolumesCount() > 0
        || VolumeWriter.of(task).stream().anyMatch(writer -> VolumeNames.holdsData(writer.mount(), writer.spec()));
  }
}
