package io.swarmd.swarmd.migration;

import io.swarmd.api.Network;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.util.List;

/** Stores that an encrypted network uses IPsec, if it was allocated when there was no other choice, or by Docker's managers. */
final class NetworkEncryption implements StoreMigration {

  @Override
  public String name() {
    return "network-encryption";
  }

  @Override
  public Release release() {
    return new Release(3);
  }

  @Override
  public List<Unit> units(StoreView view) {
    return view.all(Table.NETWORK).stream().filter(NetworkEncryption::lacksChoice).map(NetworkEncryption::withIpsec).toList();
  }

  private static boolean lacksChoice(Network network) {
    return network.hasDriverState() && NetworkTraits.overlay(network) && NetworkTraits.encrypted(network)
        && !network.getDriverState().containsOptions(NetworkTraits.ENCRYPTION);
  }

  private static Unit withIpsec(Network network) {
    Network.Builder changed = network.toBuilder();
    changed.getDriverStateBuilder().putOptions(NetworkTraits.ENCRYPTION, NetworkTraits.ESP);
    return Unit.of(network.getId(), new Unit.Update<>(Table.NETWORK, changed.build()));
  }
}
