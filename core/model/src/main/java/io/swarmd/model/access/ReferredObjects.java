package io.swarmd.model.access;

import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import java.util.Collection;
import java.util.Optional;

/** The objects that a spec may refer to or collide with. It has those of all teams, not only those that the caller sees. */
public interface ReferredObjects {

  Optional<Network> network(String id);

  Optional<Secret> secret(String id);

  /** The current one with this name. */
  Optional<Secret> secretNamed(String name);

  Optional<Config> config(String id);

  /** Ignores case. */
  Optional<Service> serviceNamed(String name);

  /** Called only for a network with an explicit subnet. */
  Collection<Network> networks();

  /** Called only for a network with an explicit subnet. */
  Collection<Node> nodes();
}
