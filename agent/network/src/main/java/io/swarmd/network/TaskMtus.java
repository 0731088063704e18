package io.swarmd.network;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.overlay.Leg;
import io.swarmd.network.overlay.LocalOverlay;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adjusts the interfaces of running tasks when the MTU between the machines changes. Not thread-safe. */
final class TaskMtus {

  private record Attachment(String taskId, String networkId) {}

  private Map<Attachment, Integer> applied = Map.of();

  void update(Collection<OpenTask> tasks, Overlays overlays) {
    Map<Attachment, Integer> next = new HashMap<>();
    for (OpenTask task : tasks) {
      for (NetworkAttachment attachment : RequiredNetworks.overlays(task.connected())) {
        Attachment key = new Attachment(task.task().getId(), attachment.getNetwork().getId());
        overlays.get(key.networkId()).map(LocalOverlay::mtu).ifPresent(mtu -> {
          if (mtu.equals(applied.get(key)) || BestEffort.of("set the MTU of a task", () -> set(task, attachment, mtu))) {
            next.put(key, mtu);
          }
        });
      }
    }
    applied = next;
  }

  private static void set(OpenTask task, NetworkAttachment attachment, int mtu) {
    Leg leg = new Leg(attachment.getAddressesList());
    for (Link link : task.namespace().links()) {
      Link wanted = leg.link(link.name(), mtu);
      if (link.mac().equals(wanted.mac()) && link.mtu() != mtu && link.bridge().isEmpty()) {
        task.namespace().change(List.of(), List.of(wanted));
      }
    }
  }
}
