package io.swarmd.bench.cluster;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;

/** A policy of 20 teams with quotas and nodes, and a member of the last. */
public final class TwentyTeams {

  private static final int TEAMS = 20;
  private static final int MEMBERS = 10;
  private static final String STACK = "team" + TEAMS;

  public static final User MEMBER = User.newBuilder().setWay(User.Way.CERTIFICATE).setName(STACK + "-user" + MEMBERS).build();

  private TwentyTeams() {}

  public static AccessPolicy policy() {
    AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAdmins("admin");
    for (int number = 1; number <= TEAMS; number++) {
      String name = "team" + number;
      Team.Builder team = policy.addTeamsBuilder().setName(name).addStacks(name).addStacks(name + "-test")
          .addNodes("node.role==worker");
      team.getQuotaBuilder().setNanoCpus(200_000_000_000L).setMemoryBytes(128L << 30).setTasks(2000);
      team.addPortsBuilder().setFirst(10_000 + 100 * number).setLast(10_099 + 100 * number);
      for (int member = 1; member <= MEMBERS; member++) {
        team.addMembers(name + "-user" + member);
      }
    }
    return policy.build();
  }

  /** A service that the member may create: in the team's stack, and with limits. */
  public static ServiceSpec service(String name, long replicas) {
    ServiceSpec.Builder spec = Services.replicated(STACK + "_" + name, replicas).toBuilder();
    spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(100_000_000).setMemoryBytes(64 << 20);
    return spec.build();
  }
}
