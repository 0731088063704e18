package io.swarmd.controlapi.service;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.network.Ingress;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.stream.Stream;

/** Validates the networks of a service (control sheet, 7.2 and 7.3). Pure. */
final class NetworkUse {

  /** An Engine's time to start a container grows with the square of its networks. */
  private static final int MAX_NETWORKS = 100;

  private NetworkUse() {}

  /** A stored service that has more networks than the limit may keep them. */
  static void checkCount(ServiceSpec spec, ServiceSpec stored) {
    int count = count(spec);
    if (count > Math.max(MAX_NETWORKS, count(stored))) {
      throw Refusal.invalidArgument("the service joins " + count + " networks, and the limit is " + MAX_NETWORKS
          + ": let its peers share a network");
    }
  }

  private static int count(ServiceSpec spec) {
    return Math.max(spec.getTask().getNetworksCount(), spec.getNetworksCount());
  }

  /** Refuses references to the ingress network. Unknown ids are accepted: the allocator waits for them. */
  static void checkNotIngress(StoreView view, ServiceSpec spec) {
    Stream.concat(spec.getTask().getNetworksList().stream(), spec.getNetworksList().stream())
        .flatMap(attachment -> view.get(Table.NETWORK, attachment.getTarget()).stream()).filter(Ingress::is).findFirst()
        .ifPresent(network -> {
          throw Refusal.invalidArgument("Service cannot be explicitly attached to the ingress network \""
              + network.getSpec().getAnnotations().getName() + "\"");
        });
  }

  static void checkIngressThere(boolean ingressThere, ServiceSpec spec) {
    if (!ingressThere && Ingress.neededBy(spec.getEndpoint())) {
      throw Refusal.failedPrecondition("service needs ingress network, but no ingress network is present");
    }
  }

  /** Networks in the service spec are deprecated: they may move to the task template, but not change. */
  static void checkMigrated(Service stored, ServiceSpec wanted) {
    boolean oldFormChanged = !wanted.getNetworksList().equals(stored.getSpec().getNetworksList());
    boolean newFormUnchanged = wanted.getTask().getNetworksList().equals(stored.getSpec().getTask().getNetworksList());
    if (oldFormChanged && newFormUnchanged) {
      throw Refusal.unimplemented("networks must be migrated to TaskSpec before being changed");
    }
  }
}
