package io.swarmd.compose.project;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The replicas, placement and update settings of a service.
 *
 * @param replicas of {@code scale} or {@code deploy}
 * @param restart the service's own attribute: no, always, on-failure[:N] or unless-stopped
 */
public record Deploy(
    Optional<String> mode,
    Optional<Long> replicas,
    Map<String, String> labels,
    Optional<Update> updateConfig,
    Optional<Update> rollbackConfig,
    Optional<String> restart,
    Optional<RestartPolicy> restartPolicy,
    List<String> constraints,
    List<String> spread,
    Optional<Long> maxReplicasPerNode,
    Optional<String> endpointMode) {

  public record Update(Optional<Long> parallelism, Optional<Duration> delay, Optional<String> failureAction,
      Optional<Duration> monitor, Optional<Double> maxFailureRatio, Optional<String> order) {

    static Update read(Attributes update) {
      return new Update(update.number("parallelism"), update.duration("delay"), update.text("failure_action"),
          update.duration("monitor"), update.decimal("max_failure_ratio"), update.text("order"));
    }

    public boolean hasOnlyOrder() {
      return order.isPresent()
          && Stream.of(parallelism, delay, failureAction, monitor, maxFailureRatio).allMatch(Optional::isEmpty);
    }
  }

  public record RestartPolicy(Optional<String> condition, Optional<Duration> delay, Optional<Long> maxAttempts,
      Optional<Duration> window) {}

  static Deploy read(Attributes service) {
    Attributes deploy = service.nested("deploy");
    Attributes placement = deploy.nested("placement");
    return new Deploy(
        deploy.text("mode"),
        service.number("scale").or(() -> deploy.number("replicas")),
        deploy.map("labels"),
        deploy.object("update_config", Update::read),
        deploy.object("rollback_config", Update::read),
        service.text("restart"),
        deploy.object("restart_policy", policy -> new RestartPolicy(policy.text("condition"), policy.duration("delay"),
            policy.number("max_attempts"), policy.duration("window"))),
        placement.texts("constraints"),
        placement.objects("preferences", preference -> preference.text("spread").orElse("")),
        placement.number("max_replicas_per_node"),
        deploy.text("endpoint_mode"));
  }
}
