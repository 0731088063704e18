package io.swarmd.alerts;

import io.grpc.BindableService;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.store.group.ManagerGroup;
import java.util.List;

/** @param sources the other features, whose problems are reported too */
public record AlertsFeature(WebhookSender sender, List<ManagerFeature> sources) implements ManagerFeature {

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop("webhook", environment, () -> new WebhookLoop(sender, managers, sources)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of(new ProblemsService(manager, sources, sender));
  }
}
