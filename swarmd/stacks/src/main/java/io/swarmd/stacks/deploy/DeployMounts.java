package io.swarmd.stacks.deploy;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PlannedMounts;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.stack.DeploySpecs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The services of a deploy with their generated mounts. Each VOLUME of an image gets one, so nodes first pull missing images.
 *
 * @param pulledImages as the files name them
 * @param failedPulls those among them that have failed in this call
 * @param isPulling some pull continues, so the mounts are incomplete
 */
record DeployMounts(List<ServiceSpec> services, List<String> pulledImages, List<String> failedPulls, boolean isPulling,
    boolean hasUnknownImages, List<String> warnings) {

  static DeployMounts plan(DeployStackRequest request, List<ServiceSpec> inFiles,
      Function<PlanMountsRequest, PlanMountsResponse> planner) {
    PlanMountsRequest query =
        PlanMountsRequest.newBuilder().addAllServices(inFiles).setSkipImages(request.getSkipImages()).build();
    PlanMountsResponse plan = planner.apply(query.toBuilder().setWillPull(true).build());
    Map<String, ServiceSpec> toPull = new TreeMap<>();
    for (int at = 0; at < inFiles.size(); at++) {
      if (plan.getServices(at).getPullable()) {
        toPull.putIfAbsent(DeploySpecs.imageName(inFiles.get(at)), inFiles.get(at));
      }
    }
    if (toPull.isEmpty() || request.getApply().getOptions().getDryRun()) {
      return new DeployMounts(DeployRequests.withMounts(inFiles, plan), List.copyOf(toPull.keySet()), List.of(), false,
          plan.getHasUnknownImages(), plan.getWarningsList());
    }
    request.getFailedPullsList().forEach(toPull::remove);
    List<String> images = List.copyOf(toPull.keySet());
    List<PlannedMounts> pulls =
        planner.apply(PlanMountsRequest.newBuilder().setPull(true).addAllServices(toPull.values()).build()).getServicesList();
    List<String> failed = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (int at = 0; at < images.size(); at++) {
      if (!pulls.get(at).getPullError().isEmpty()) {
        failed.add(images.get(at));
        warnings.add("cannot pull " + images.get(at) + ": " + pulls.get(at).getPullError());
      }
    }
    if (pulls.stream().anyMatch(PlannedMounts::getPullable)) {
      return new DeployMounts(inFiles, images, failed, true, false, warnings);
    }
    plan = planner.apply(query);
    warnings.addAll(plan.getWarningsList());
    return new DeployMounts(DeployRequests.withMounts(inFiles, plan), images, failed, false, plan.getHasUnknownImages(),
        warnings);
  }
}
