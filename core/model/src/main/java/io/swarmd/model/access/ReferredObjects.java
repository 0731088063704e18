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

  /** Case does not count. */
  Optional<Service> serviceNamed(String name);

  /** Asked only for a network that names its subnet. */
  Collection<Network> networks();

  /** Asked only for a network that names its subnet. */
  Collection<Node> nodes();
}
