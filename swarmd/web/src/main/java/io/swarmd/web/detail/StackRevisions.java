package io.swarmd.web.detail;

import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.Network;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DiffStackRequest;
import io.swarmd.api.v1.DiffStackResponse;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.stack.RevisionText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads the revisions of one stack. Managers check the user's rights. */
public record StackRevisions(Managers managers, String stack) {

  private static final String HIDDEN = "(hidden)";

  /** Oldest first. */
  public List<StackRevision> history() {
    return managers.stacks().getStackHistory(GetStackHistoryRequest.newBuilder().setStack(stack).build()).getRevisionsList();
  }

  /**
   * The differences by service name, without values that may hold passwords.
   *
   * @param from 0 for the last good revision
   * @param to 0 for the current services
   */
  public Map<String, List<SpecDifference>> differences(long from, long to) {
    DiffStackResponse diff =
        managers.stacks().diffStack(DiffStackRequest.newBuilder().setStack(stack).setFrom(from).setTo(to).build());
    Map<String, String> networks = managers.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList()
        .stream().collect(Collectors.toMap(Network::getId, network -> network.getSpec().getAnnotations().getName()));
    Map<String, List<SpecDifference>> byService = new LinkedHashMap<>();
    for (DiffStackResponse.Change service : diff.getServicesList()) {
      byService.put(service.getName(), RevisionText.differences(service, (before, after) -> compare(before, after, networks)));
    }
    return byService;
  }

  private static List<SpecDifference> compare(ServiceSpec before, ServiceSpec after, Map<String, String> networks) {
    return SpecDifference.between(before, after, id -> networks.getOrDefault(id, id)).stream()
        .map(one -> one.open() ? one : new SpecDifference(one.field(), hide(one.before()), hide(one.after()), false)).toList();
  }

  private static String hide(String value) {
    return value.isEmpty() ? "" : HIDDEN;
  }
}
