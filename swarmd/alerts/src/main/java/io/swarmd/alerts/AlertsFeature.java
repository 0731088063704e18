package io.swarmd.alerts;

import io.grpc.BindableService;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.store.group.ManagerGroup;
import java.util.List;

/** Statuses, and the webhook that reports their problems. */
public record AlertsFeature(WebhookSender sender, StatusBoard board) implements ManagerFeature {

  /** @param sources the other features, whose statuses are listed too */
  public AlertsFeature(WebhookSender sender, List<ManagerFeature> sources) {
    this(sender, new StatusBoard(sources));
  }

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop("webhook", environment, () -> new WebhookLoop(sender, managers, board.features())));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of(new ProblemsService(manager, board.features(), sender), new StatusesService(manager, board));
  }
}
