package io.swarmd.swarmctl.stack;

import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.RestoreStackRequest;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.model.backup.StackCopy;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.service.Stack;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Creates the networks and services of a stack's copy.
 *
 * @param restored the original's names of the data that the copy gets
 */
record CopiedStack(Invocation in, StackCopy copy, List<ServiceSpec> originals, Set<String> restored) {

  static CopiedStack of(Invocation in, RestoreStackRequest request, RestoreStackResponse plan) {
    List<ServiceSpec> specs = StackCommands.servicesOrFail(in, request.getStack()).stream().map(Service::getSpec)
        .filter(spec -> !OneOff.is(spec)).toList();
    return new CopiedStack(in, new StackCopy(request.getStack(), request.getCopyName()), specs,
        plan.getRestoresList().stream().map(restore -> restore.getRun().getSourceVolume()).collect(Collectors.toSet()));
  }

  List<String> warnings() {
    return List.of("the copy gets no published ports, routes or external networks, but it can reach the internet: its jobs and "
        + "workers may send mail or call other systems");
  }

  void deploy() {
    Map<String, String> networks = createNetworks();
    ApplyStackRequest.Builder request =
        ApplyStackRequest.newBuilder().setStack(copy.name()).setOptions(RevisionProgress.options(in));
    originals.forEach(spec -> request.addServicesBuilder().setSpec(copy.service(spec, networks, restored)));
    ApplyStackResponse response = RevisionProgress.retry(in, copy.name(),
        () -> in.stacks().withDeadlineAfter(StackSubmission.TIMEOUT).applyStack(request.build()));
    response.getRevision().getStepsList().forEach(step -> DeployReport.print(in, step));
    in.warn(response.getWarningsList());
    new RevisionProgress(in, copy.name(), response).awaitWrites();
    in.err().println("Stack " + copy.name() + " is starting: see 'swarmctl stack ps " + copy.name() + "'.");
  }

  /** Returns the id of each by that of the original. An interrupted command may have created some. */
  private Map<String, String> createNetworks() {
    List<Network> all = in.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList();
    Map<String, String> ids = new HashMap<>();
    for (Network original : all) {
      if (Stack.of(original.getSpec().getAnnotations()).equals(copy.original())) {
        NetworkSpec spec = copy.network(original.getSpec());
        ids.put(original.getId(), all.stream()
            .filter(other -> Stack.of(other.getSpec().getAnnotations()).equals(copy.name())
                && other.getSpec().getAnnotations().getName().equals(spec.getAnnotations().getName())).findFirst()
            .orElseGet(() -> in.control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build()).getNetwork())
            .getId());
      }
    }
    return ids;
  }
}
