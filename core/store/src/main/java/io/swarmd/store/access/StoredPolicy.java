package io.swarmd.store.access;

import io.swarmd.api.Resource;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Optional;

/** Reads the access policy of a state, and parses it only when it has changed. Thread-safe. */
public final class StoredPolicy {

  private record Parsed(Resource stored, Optional<Policy> policy) {}

  private volatile Parsed last = new Parsed(Resource.getDefaultInstance(), Optional.empty());

  /** Empty while the cluster has none. */
  public Optional<Policy> in(StoreView view) {
    Optional<Resource> stored = view.get(Table.RESOURCE, Policy.ID);
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    Parsed known = last;
    if (known.stored() != stored.get()) {
      known = new Parsed(stored.get(), Optional.of(Policy.of(stored.get())));
      last = known;
    }
    return known.policy();
  }

  /** @param user empty for a node's own call */
  public Rights rightsOf(Optional<User> user, StoreView view) {
    return user.isEmpty() ? Rights.EVERYTHING : Rights.of(user, in(view));
  }

  /** The state as the user sees it, under the policy that this state contains. */
  public StoreView visibleTo(Optional<User> user, StoreView view) {
    return VisibleObjects.of(view, rightsOf(user, view));
  }
}
