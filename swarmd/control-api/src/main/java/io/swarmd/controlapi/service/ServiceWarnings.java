package io.swarmd.controlapi.service;

import io.swarmd.api.Service;
import io.swarmd.api.v1.AdviseOnServiceResponse;
import io.swarmd.model.label.AdviceRule;
import io.swarmd.model.label.LabelWarnings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Collects the warnings that go with the response to a create or an update. */
public record ServiceWarnings(Function<Service, CompletableFuture<List<String>>> clusterAdvice, Executor workers) {

  /** Returns at once, and wakes a worker only for a service that may get a warning. */
  public CompletableFuture<AdviseOnServiceResponse> of(Service stored, boolean checkCluster) {
    boolean advised = checkCluster && AdviceRule.concerns(stored.getSpec());
    if (!advised && !LabelWarnings.concerns(stored.getSpec())) {
      return CompletableFuture.completedFuture(AdviseOnServiceResponse.getDefaultInstance());
    }
    return CompletableFuture.completedFuture(stored).thenComposeAsync(service -> collect(service, advised), workers);
  }

  /** Leaves out the advice if that fails, because the service is already stored. */
  private CompletableFuture<AdviseOnServiceResponse> collect(Service stored, boolean advised) {
    CompletableFuture<List<String>> advice = advised
        ? clusterAdvice.apply(stored).exceptionally(_ -> List.of()) : CompletableFuture.completedFuture(List.of());
    return advice.thenApply(warnings -> AdviseOnServiceResponse.newBuilder()
        .addAllWarnings(LabelWarnings.of(stored.getSpec())).addAllWarnings(warnings).build());
  }
}
