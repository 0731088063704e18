package io.swarmd.controlapi.data;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.ProjectVolume;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a write that would give a stack's service a new directory in place of its data. Docker's clients send {@code ./data}
 * as an absolute path, which is different in each checkout. Pure.
 */
record MovedDirectories(StoreView view, ServiceSpec before, ServiceSpec after) {

  void check() {
    for (Mount mount : VolumeWriter.mounts(after)) {
      if (mount.getType() == Mount.Type.BIND && !Stack.of(after.getAnnotations()).isEmpty()
          && VolumeNames.holdsData(mount, after)) {
        Optional<String> name = VolumeNames.mounted(mount, after.getAnnotations(), 1).filter(this::isNew);
        Optional<Home> old = name.flatMap(_ -> formerHome(mount));
        if (old.isPresent()) {
          throw refusal(old.get(), mount, name.get());
        }
      }
    }
  }

  private boolean isNew(String name) {
    return !VolumeNames.of(before).contains(name) && Homes.named(name, view).isEmpty();
  }

  /** One that the service had at this target, or that its stack has left unused. */
  private Optional<Home> formerHome(Mount mount) {
    List<String> replaced = VolumeWriter.mounts(before).stream().filter(old -> old.getTarget().equals(mount.getTarget()))
        .flatMap(old -> VolumeNames.mounted(old, before.getAnnotations(), 1).stream()).toList();
    String stack = Stack.of(after.getAnnotations());
    Stream<Home> directories = view.byIdPrefix(Table.RESOURCE, Home.KIND + "." + stack + ":").stream()
        .flatMap(resource -> Home.of(resource).stream())
        .filter(home -> lastName(home.name()).equals(lastName(mount.getSource())));
    Stream<Home> volumes = ProjectVolume.candidates(stack, SlotVolumes.plainPath(mount.getSource())).stream()
        .flatMap(name -> Homes.named(name, view).stream());
    return Stream.concat(directories, volumes).filter(home -> !home.isForgotten() && !home.isUnused() && !home.toCreate())
        .filter(home -> !VolumeNames.of(after).contains(home.name()))
        .filter(home -> before.hasAnnotations() ? replaced.contains(home.name()) : Homes.usesOf(home, view).isEmpty())
        .findFirst();
  }

  private static String lastName(String path) {
    String plain = SlotVolumes.plainPath(path);
    return plain.substring(plain.lastIndexOf('/') + 1);
  }

  private StatusRuntimeException refusal(Home old, Mount mount, String name) {
    return Refusal.failedPrecondition(VisibleText.message(after.getAnnotations().getName() + " has its data in " + old.contents()
        + " on " + old.nodeName() + ", and would get " + mount.getSource() + " instead: mount the old path, or deploy with "
        + "swarmctl. To use the new one, run \"swarmctl volume home " + name + " NODE\" first"));
  }
}
