package io.swarmd.identity.join;

import io.swarmd.identity.IdentityException;
import java.util.Set;

/** Opens connections to managers, preferring those that answered best. */
interface AuthorityConnector {

  /**
   * A connection to one of the managers; established at its first use.
   *
   * @param except excluded addresses
   * @param remote whether to exclude this node's own manager, if it runs one
   * @throws io.swarmd.identity.IdentityException when no manager is left
   */
  AuthorityConnection open(Set<String> except, boolean remote);

  /** A connection to a manager that was not tried yet; if all were, to any of them, as they may only have been busy. */
  default AuthorityConnection openNext(Set<String> tried) {
    try {
      return open(tried, true);
    } catch (IdentityException allTried) {
      tried.clear();
      return open(Set.of(), true);
    }
  }
}
