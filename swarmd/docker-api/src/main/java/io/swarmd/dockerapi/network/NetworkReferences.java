package io.swarmd.dockerapi.network;

import com.google.protobuf.Any;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.Network;
import io.swarmd.api.network.GetNetworkExtraOptions;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import java.util.List;
import java.util.function.Predicate;

/** Finds networks by full id, name or id prefix. */
public record NetworkReferences(Managers managers) {

  public List<Network> all() {
    return managers.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList();
  }

  /** Returns the network together with the number of its allocated addresses. */
  Network withUse(Network network) {
    return managers.control().getNetwork(GetNetworkRequest.newBuilder().setNetworkId(network.getId()).setAppdata(
        Any.pack(GetNetworkExtraOptions.newBuilder().setWithIpamStatus(true).build())).build()).getNetwork();
  }

  public Network find(String reference) {
    return find(all(), reference);
  }

  static Network find(List<Network> all, String reference) {
    for (Step step : List.<Step>of(
        new Step("ID", network -> network.getId().equals(reference)),
        new Step("name", network -> network.getSpec().getAnnotations().getName().equals(reference)),
        new Step("ID prefix", network -> network.getId().startsWith(reference)))) {
      List<Network> found = reference.isEmpty() ? List.of() : all.stream().filter(step.fits()).toList();
      if (found.size() > 1) {
        throw Failure.invalid("network " + reference + " is ambiguous: " + found.size() + " matches found based on "
            + step.by());
      }
      if (found.size() == 1) {
        return found.getFirst();
      }
    }
    throw Failure.notFound("network " + reference + " not found");
  }

  private record Step(String by, Predicate<Network> fits) {}
}
