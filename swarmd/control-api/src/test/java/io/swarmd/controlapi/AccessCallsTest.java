package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.swarmd.api.Annotations;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.RemoveExtensionRequest;
import io.swarmd.api.RemoveResourceRequest;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.GetPolicyRequest;
import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.store.Table;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls for the access policy (docs/reference/teams/policy.md, section 1). */
class AccessCallsTest {

  private final ControlFixture control = new ControlFixture();
  private final AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAdmins("erin").addViewers("vera")
      .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice").addMembers("ou:shop"))
      .addTeams(Team.newBuilder().setName("pay").addStacks("pay").addMembers("bob"));

  @AfterEach
  void close() {
    control.close();
  }

  private <R> R call(Function<AccessGrpc.AccessFutureStub, ListenableFuture<R>> method) {
    return control.call(_ -> method.apply(AccessGrpc.newFutureStub(control.channel)));
  }

  private List<String> apply() {
    return call(stub -> stub.applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(policy).build())).getWarningsList();
  }

  private GetPolicyResponse stored() {
    return call(stub -> stub.getPolicy(GetPolicyRequest.getDefaultInstance()));
  }

  private static User user(String name) {
    return User.newBuilder().setName(name).setWay(User.Way.CERTIFICATE).build();
  }

  private static ServiceSpec.Builder mountingRoot(String name) {
    ServiceSpec.Builder spec = ControlFixture.spec(name);
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.BIND).setSource("/").setTarget("/host");
    return spec;
  }

  private List<String> test(TestDeploymentRequest.Builder request) {
    return call(stub -> stub.testDeployment(request.build())).getObjectsList().stream()
        .map(object -> (object.getAction() + " " + object.getName() + " " + object.getRefusal()).strip()).toList();
  }

  @Test
  @Tag("teams-2")
  void aWrongPolicyChangesNothing() {
    assertThat(apply()).isEmpty();
    AccessPolicy before = policy.build();
    policy.getTeamsBuilder(1).addStacks("Shop");

    assertThatThrownBy(this::apply)
        .hasMessage("INVALID_ARGUMENT: teams.pay.stacks[1] is Shop, which team shop has already: a stack belongs to one team");
    assertThat(stored().getPolicy()).isEqualTo(before);
  }

  @Test
  void risksAndServicesThatBreakTheRulesAreWarnings() {
    control.create(mountingRoot("shop_old"));
    control.create(mountingRoot("monitor"));
    policy.addAdmins("*").addOperators("*").getTeamsBuilder(1).addStacks("shop_pay").getAllowBuilder()
        .addAllMounts(List.of("/srv/pay", "/", "/run", "/etc/localtime"))
        .addAllCapabilities(List.of("NET_ADMIN", "cap_sys_admin"));

    assertThat(apply()).satisfiesExactly(
        warning -> assertThat(warning).startsWith("admins has \"*\""),
        warning -> assertThat(warning).startsWith("operators has \"*\""),
        warning -> assertThat(warning).startsWith("stack shop_pay of team pay shares a prefix with a stack of team shop"),
        warning -> assertThat(warning).startsWith("team pay may use /, /run, cap_sys_admin:"),
        warning -> assertThat(warning).startsWith("service shop_old keeps running").contains("team shop may not mount /"));
  }

  @Test
  @Tag("teams-34")
  void rootChangesAPolicyWithoutAdmins() {
    policy.clearAdmins();
    assertThat(apply()).singleElement().asString().startsWith("there is no admin");
    policy.addAdmins("erin");
    control.user = user("erin");
    assertThatThrownBy(this::apply).hasMessageStartingWith("PERMISSION_DENIED");

    control.user = User.newBuilder().setName("root").setWay(User.Way.SOCKET).setOwnsMachine(true).build();
    apply();
    control.user = user("erin");
    assertThat(stored().getPolicy()).isEqualTo(policy.build());
  }

  @Test
  void onlyItsOwnCallsChangeThePolicy() {
    String why = "swarmd.access is the access policy: use 'swarmctl access apply' or 'swarmctl access off'";
    control.refused(Code.FAILED_PRECONDITION, why,
        stub -> stub.createExtension(CreateExtensionRequest.newBuilder().setAnnotations(named("Swarmd.Access")).build()));
    apply();
    control.refused(Code.FAILED_PRECONDITION, why, stub -> stub.createResource(
        CreateResourceRequest.newBuilder().setKind(Policy.ID).setAnnotations(named("other")).build()));
    control.refused(Code.FAILED_PRECONDITION, why, stub -> stub.updateResource(UpdateResourceRequest.newBuilder()
        .setResourceId(Policy.ID).setResourceVersion(control.store.get(Table.RESOURCE, Policy.ID).getMeta().getVersion())
        .build()));
    control.refused(Code.FAILED_PRECONDITION, why,
        stub -> stub.removeResource(RemoveResourceRequest.newBuilder().setResourceId(Policy.ID).build()));
    control.refused(Code.FAILED_PRECONDITION, why,
        stub -> stub.removeExtension(RemoveExtensionRequest.newBuilder().setExtensionId(Policy.ID).build()));

    call(stub -> stub.removePolicy(RemovePolicyRequest.getDefaultInstance()));
    assertThat(stored().hasPolicy()).isFalse();
    assertThat(control.store.view().get(Table.EXTENSION, Policy.ID)).isEmpty();
  }

  private static Annotations named(String name) {
    return Annotations.newBuilder().setName(name).build();
  }

  @Test
  void usersLearnOnlyTheirOwnRights() {
    apply();
    control.user = user("alice");
    GetRightsResponse rights = call(stub -> stub.getRights(GetRightsRequest.getDefaultInstance()));
    assertThat(rights).isEqualTo(GetRightsResponse.newBuilder()
        .setUser(control.user).setPolicyInForce(true).addTeams(Team.newBuilder().setName("shop").addStacks("shop")).build());
    assertThatThrownBy(this::stored).hasMessageStartingWith("PERMISSION_DENIED");
  }

  @Test
  void testDryRunsDeploy() {
    apply();
    control.create(ControlFixture.spec("shop_old"));
    ServiceSpec.Builder web = ControlFixture.spec("shop_web");
    web.getTaskBuilder().addNetworksBuilder().setTarget("shop_default");
    web.getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretName("shop_pw").getFileBuilder().setName("pw");
    ServiceSpec.Builder lost = ControlFixture.spec("shop_lost");
    lost.getTaskBuilder().addNetworksBuilder().setTarget("pay_default");
    TestDeploymentRequest.Builder request = TestDeploymentRequest.newBuilder()
        .addNetworks(NetworkSpec.newBuilder().setAnnotations(named("shop_default")))
        .addNetworks(NetworkSpec.newBuilder().setAnnotations(named("pay_default")))
        .addSecrets(SecretSpec.newBuilder().setAnnotations(named("shop_pw")).setData(ByteString.copyFromUtf8("x")))
        .addServices(web).addServices(lost).addServices(mountingRoot("shop_old"));
    long version = control.store.view().version();

    control.user = user("alice");
    List<String> own = test(request);
    assertThat(own).satisfiesExactly(
        line -> assertThat(line).isEqualTo("CREATE shop_default"),
        line -> assertThat(line).startsWith("CREATE pay_default ").contains("it does not belong to a stack of team shop"),
        line -> assertThat(line).isEqualTo("CREATE shop_pw"),
        line -> assertThat(line).isEqualTo("CREATE shop_web"),
        line -> assertThat(line).isEqualTo("CREATE shop_lost not found, or not for this user: network pay_default"),
        line -> assertThat(line).startsWith("UPDATE shop_old team shop may not mount /"));
    assertThat(call(stub -> stub.testDeployment(request.build())).getObjectsList()).extracting(TestedObject::getReason)
        .containsExactly("", "OTHER", "", "", "DEPENDENCY_MISSING", "OTHER");
    assertThat(test(request.setUser(user("alice").toBuilder().setOwnsMachine(true)))).isEqualTo(own);
    assertThatThrownBy(() -> test(request.setUser(user("bob")))).hasMessageStartingWith("PERMISSION_DENIED");

    control.user = user("erin");
    assertThat(test(request.setUser(user("alice")))).isEqualTo(own);
    assertThat(call(stub -> stub.testDeployment(request.setUser(user("vera")).build())).getRefusal())
        .endsWith("may not deploy: that is for members of teams");
    assertThat(control.store.view().version()).isEqualTo(version);
  }
}
