package io.swarmd.store.access;

import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.model.access.ReferredObjects;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.Optional;

/**
 * Looks up stored objects for the checks of team members' specs.
 *
 * @param view the whole store, not what a caller sees of it
 */
public record StoredObjects(StoreView view) implements ReferredObjects {

  @Override
  public Optional<Network> network(String id) {
    return view.get(Table.NETWORK, id);
  }

  @Override
  public Optional<Secret> secret(String id) {
    return view.get(Table.SECRET, id);
  }

  @Override
  public Optional<Secret> secretNamed(String name) {
    return view.byName(Table.SECRET, name).stream().filter(secret -> !secret.getFormer()).findFirst();
  }

  @Override
  public Optional<Config> config(String id) {
    return view.get(Table.CONFIG, id);
  }

  @Override
  public Optional<Service> serviceNamed(String name) {
    return view.byName(Table.SERVICE, name).stream().findFirst();
  }

  @Override
  public Collection<Network> networks() {
    return view.all(Table.NETWORK);
  }

  @Override
  public Collection<Node> nodes() {
    return view.all(Table.NODE);
  }
}
