package io.swarmd.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyTest {

  private static final Policy POLICY = new Policy(AccessPolicy.newBuilder().addAdmins("erin").addOperators("group:ops")
      .addTeams(Team.newBuilder().setName("shop").addAllMembers(List.of("alice", "ou:shop", "token:ci")).addStacks("shop"))
      .addTeams(Team.newBuilder().setName("pay").addMembers("bob").addStacks("pay").addStacks("shop_pay")).build());

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      shop_web      | shop       | shop
      Shop_web      | SHOP       | shop
      shop_pw       |            | shop
      SHOP_pw       |            | shop
      front         | shop       | shop
      shop_pay_key  |            | pay
      shop_payment  |            | shop
      shop          |            |
      x             |            |
      _shop_x       |            |
      pay_web       | shop       |
      shop_infra_db | shop_infra |
      """)
  void anObjectBelongsToTheTeamOfItsStackOrName(String name, String stack, String team) {
    Annotations.Builder object = Annotations.newBuilder().setName(name);
    if (stack != null) {
      object.putLabels(Stack.LABEL, stack);
    }
    assertThat(POLICY.ownerOf(object.build()).map(Team::getName)).isEqualTo(Optional.ofNullable(team));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      CERTIFICATE     | erin     |           | admin
      SOCKET          | alice    | group:ops | operator shop
      CERTIFICATE     | carol    | ou:shop   | shop
      TOKEN           | ci       |           | shop
      TEAM_TASK       | pay      |           | pay
      VIEWER_LISTENER | erin     | ou:shop   | viewer
      TOKEN           | erin     |           |
      CERTIFICATE     | token:ci |           |
      CERTIFICATE     | ou:shop  | token:ci  |
      TEAM_TASK       | erin     |           |
      UNKNOWN         | erin     | ou:shop   |
      """)
  void rolesAreAdditiveAndNamesCannotBeSpoofed(User.Way way, String name, String group, String roles) {
    Rights rights = POLICY.rightsOf(User.newBuilder().setWay(way).setName(name).addGroups(group == null ? "" : group).build());
    String found = (rights.admin() ? "admin " : "") + (rights.operator() ? "operator " : "") + (rights.viewer() ? "viewer " : "")
        + String.join(" ", rights.teams().stream().map(Team::getName).toList());
    assertThat(found.strip()).isEqualTo(roles == null ? "" : roles);
  }

  @Test
  void unreadablePolicyAllowsOnlyHostOwner() {
    Resource stored = POLICY.toResource(Optional.empty());
    assertThat(Policy.of(stored).message()).isEqualTo(POLICY.message());
    Policy broken = Policy.of(stored.toBuilder().setPayload(Any.newBuilder().setValue(ByteString.copyFromUtf8("?"))).build());
    User erin = User.newBuilder().setWay(User.Way.SOCKET).setName("erin").build();
    assertThat(broken.rightsOf(erin).isKnown()).isFalse();
    assertThat(broken.rightsOf(erin.toBuilder().setOwnsMachine(true).build()).admin()).isTrue();
  }
}
