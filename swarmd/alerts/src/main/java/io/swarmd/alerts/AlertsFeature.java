package io.swarmd.alerts;

import io.grpc.BindableService;
import io.swarmd.api.v1.Problem;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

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

  /** The problems of the features, and the unreadable records, which may keep a feature from finding its own. */
  static List<Problem> findProblems(List<ManagerFeature> features, StoreView all, StoreView visible, Instant now) {
    Stream<Problem> records = Stream.concat(
            visible.find(Index.UNREADABLE_RESOURCE, Index.UNREADABLE).stream().map(Table.RESOURCE::id),
            visible.find(Index.UNREADABLE_SECRET, Index.UNREADABLE).stream().map(Table.SECRET::id))
        .map(id -> ProblemRules.of("record", "record " + id, id, UnreadableRecordException.message(id)).build());
    return Stream.concat(features.stream().flatMap(feature ->
        UnreadableRecordException.skipping(() -> feature.problems(all, visible, now)).orElseGet(Stream::empty)), records)
        .toList();
  }
}
