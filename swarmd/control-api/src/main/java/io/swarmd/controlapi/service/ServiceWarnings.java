package io.swarmd.controlapi.service;

import io.swarmd.api.Service;
import io.swarmd.api.v1.AdviseOnServiceResponse;
import io.swarmd.model.label.LabelWarnings;
import io.swarmd.model.service.AdviceRule;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Collects the warnings that go with the response to a create or an update. */
public record ServiceWarnings(Function<Service, CompletableFuture<List<String>>> clusterAdvice) {

  /** Leaves out the advice if that fails, because the service is already stored. */
  public CompletableFuture<AdviseOnServiceResponse> of(Service stored, boolean checkCluster) {
    CompletableFuture<List<String>> advice = checkCluster && AdviceRule.concerns(stored.getSpec())
        ? clusterAdvice.apply(stored).exceptionally(_ -> List.of()) : CompletableFuture.completedFuture(List.of());
    return advice.thenApply(warnings -> AdviseOnServiceResponse.newBuilder()
        .addAllWarnings(LabelWarnings.of(stored.getSpec())).addAllWarnings(warnings).build());
  }
}
