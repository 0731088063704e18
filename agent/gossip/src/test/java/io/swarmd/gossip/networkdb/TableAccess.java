package io.swarmd.gossip.networkdb;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Gives tests in other packages access to the tables of a member. */
public final class TableAccess {

  private TableAccess() {}

  /** The rows of a network that are not deleted, as text. */
  public static Set<String> live(NetworkDb member, String network) {
    return member.view().rows().in(network).stream().filter(row -> !row.isDeleted())
        .map(row -> row.id() + " of " + row.owner() + " at " + row.time()).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Counts the endpoints that are marked as about to stop. */
  public static long disabled(NetworkDb member, String network) {
    return member.view().rows().in(network).stream().filter(row -> !row.isDeleted() && Records.isDisabled(row)).count();
  }
}
