package io.swarmd.model.data;

import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.VolumeUser;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Where a replica has its data, as clients show it. Pure.
 *
 * @param home the one of its homes that says most about its task
 */
public record SlotPlace(Replica replica, LocalVolume home) {

  /** By slot, without those that have no node. */
  public static List<SlotPlace> of(String serviceId, List<LocalVolume> volumes) {
    Map<Long, SlotPlace> places = new TreeMap<>();
    for (LocalVolume volume : volumes) {
      for (VolumeUser user : volume.getUsersList()) {
        if (user.getServiceId().equals(serviceId) && !volume.getNodeId().isEmpty()) {
          user.getSlotsList().forEach(slot -> places.merge(slot, new SlotPlace(new Replica(user.getServiceName(), slot), volume),
              BinaryOperator.maxBy(Comparator.comparing(place -> place.home.getUse()))));
        }
      }
    }
    return List.copyOf(places.values());
  }

  /** Why its homes cannot be changed now; empty if they can. */
  public Optional<String> rejection() {
    return home.getUse() != LocalVolume.Use.IN_USE ? Optional.empty() : Optional.of(replica + " has a task on "
        + home.getNodeName() + ", which would pin it there again: drain that node or stop the service first");
  }

  /** What forgetting its homes would do. */
  public ChangePlan forgetPlan() {
    return ChangePlan.newBuilder()
        .addChanges("Unpins " + replica + " from " + home.getNodeName() + ", so that it can start on any node.")
        .addWarnings("On another node it starts without its data, which stays on " + home.getNodeName() + ".")
        .setRefusal(rejection().orElse("")).build();
  }
}
