package io.swarmd.leader;

import io.grpc.BindableService;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.dispatcher.image.ImageCalls;
import io.swarmd.dispatcher.image.ImageReplication;
import io.swarmd.loop.Environment;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageCopies;
import java.util.List;
import java.util.random.RandomGenerator;

/** Keeps a second copy of images that no registry has. */
public record ImageCopiesFeature(ImageCalls nodes, RandomGenerator secrets, ImageCopies copies) implements ManagerFeature {

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop(ImageReplication.NAME, environment, () -> new ImageReplication(nodes, secrets, copies)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of();
  }
}
