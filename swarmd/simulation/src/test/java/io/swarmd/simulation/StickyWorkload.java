package io.swarmd.simulation;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.controlapi.data.VolumeHomesService;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.store.StoreView;
import io.swarmd.store.data.Homes;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** Makes services sticky, and unpins slots. */
final class StickyWorkload {

  private static final List<String> VALUES = List.of("move", "move", "true", "false");

  private final Random random;
  private final Answers answers;

  StickyWorkload(Random random, Answers answers) {
    this.random = random;
    this.answers = answers;
  }

  /** Changes the label on a fraction of specs, and removes settings from sticky ones that would be rejected. */
  ServiceSpec use(ServiceSpec given, int oneIn) {
    ServiceSpec.Builder spec = given.toBuilder();
    if (spec.hasReplicated() && random.nextInt(oneIn) == 0) {
      spec.getAnnotationsBuilder().putLabels(Sticky.LABEL, VALUES.get(random.nextInt(VALUES.size())));
    }
    if (Sticky.of(spec.getAnnotations()) != Sticky.OFF) {
      spec.getAnnotationsBuilder().removeLabels(ServiceOption.REBALANCE.label()).removeLabels("swarmd.update");
      if (spec.hasUpdate()) {
        spec.getUpdateBuilder().setOrder(UpdateOrder.STOP_FIRST);
      }
      if (spec.hasRollback()) {
        spec.getRollbackBuilder().setOrder(UpdateOrder.STOP_FIRST);
      }
    }
    return spec.build();
  }

  /** Unpins a few slots. Managers refuse that for those that run. */
  void forgetSome(StoreView view, VolumeHomesService homes) {
    forget(view, homes, _ -> random.nextInt(4) == 0);
  }

  void forget(StoreView view, VolumeHomesService homes, Predicate<Home> which) {
    for (Home home : Homes.all(view)) {
      if (!home.isForgotten() && which.test(home)) {
        homes.setHome(SetHomeRequest.newBuilder().setName(home.name()).build(), answers.then(response -> { }));
      }
    }
  }
}
