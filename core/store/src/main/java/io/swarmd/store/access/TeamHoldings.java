package io.swarmd.store.access;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.resource.Amounts;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Limits a team's use of manager memory and of the address pool (docs/reference/teams/quotas.md, 7.4). */
public final class TeamHoldings {

  private static final long DEFAULT_BYTES = 64L << 20;
  private static final long DEFAULT_ADDRESSES = 1 << 18;
  private static final int DEFAULT_PREFIX = 24;
  private static final String DEFAULT_POOL = "10.0.0.0/8";

  private TeamHoldings() {}

  /**
   * Why the team may not write the object. A write that adds no usage is always allowed.
   *
   * @param old an empty object if it is new
   * @param view the whole store before the write
   */
  public static Optional<String> rejection(Policy policy, Team team, Message old, Message object, StoreView view,
      TeamBytes sizes) {
    String start = "team " + team.getName() + " may not have more than ";
    if (object instanceof Network network && !((Network) old).hasSpec()) {
      Cluster cluster = view.all(Table.CLUSTER).stream().findFirst().orElse(Cluster.getDefaultInstance());
      long limit = team.getQuota().getAddresses() > 0 ? team.getQuota().getAddresses() : defaultAddresses(policy, cluster);
      long held = view.all(Table.NETWORK).stream().filter(each -> owns(policy, team, each.getSpec().getAnnotations()))
          .mapToLong(each -> addresses(each, cluster)).sum();
      return held + addresses(network, cluster) <= limit ? Optional.empty() : Optional.of(start + limit + " addresses in its "
          + "networks, and would have " + (held + addresses(network, cluster))
          + ": remove a network, choose a smaller subnet, or have quota.addresses raised");
    }
    long more = TeamBytes.of(object) - TeamBytes.of(old);
    if (more <= 0) {
      return Optional.empty();
    }
    long limit = team.getQuota().getStoreBytes() > 0 ? team.getQuota().getStoreBytes() : DEFAULT_BYTES;
    long held = sizes.heldBy(team, policy, view);
    return held + more <= limit ? Optional.empty() : Optional.of(start + Amounts.bytes(limit)
        + " of services, configs and secrets, and would have " + Amounts.bytes(held + more)
        + ": remove some, or have quota.store raised");
  }

  private static boolean owns(Policy policy, Team team, Annotations object) {
    return policy.ownerOf(object).filter(owner -> owner.getName().equals(team.getName())).isPresent();
  }

  /** A small pool must suffice for the other teams, too. */
  private static long defaultAddresses(Policy policy, Cluster cluster) {
    List<String> pools = cluster.getDefaultAddressPoolCount() > 0 ? cluster.getDefaultAddressPoolList() : List.of(DEFAULT_POOL);
    return policy.message().getTeamsCount() > 1 ? Math.min(DEFAULT_ADDRESSES, size(pools.stream()) / 2) : DEFAULT_ADDRESSES;
  }

  /** A network counts as at least the size of an automatic subnet. */
  private static long addresses(Network network, Cluster cluster) {
    long usual = 1L << (Integer.SIZE - (cluster.getSubnetSize() > 0 ? cluster.getSubnetSize() : DEFAULT_PREFIX));
    return Math.max(usual, size(network.getSpec().getIpam().getConfigsList().stream().map(IPAMConfig::getSubnet)));
  }

  private static long size(Stream<String> subnets) {
    return subnets.flatMap(text -> Subnet.parse(text).stream()).filter(Subnet::isIpv4).mapToLong(Subnet::size).sum();
  }
}
