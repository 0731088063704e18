package io.swarmd.history;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import java.util.List;
import java.util.Optional;

public final class SampleRights {

  private static final Team TEAM = Team.newBuilder().setName("sales").addStacks("shop").build();

  public static final Rights SHOP_MEMBER =
      new Rights(Optional.of(new Policy(AccessPolicy.newBuilder().addTeams(TEAM).build())), false, false, false, List.of(TEAM));
  public static final Rights VIEWER = new Rights(Optional.empty(), false, false, true, List.of());

  private SampleRights() {}
}
