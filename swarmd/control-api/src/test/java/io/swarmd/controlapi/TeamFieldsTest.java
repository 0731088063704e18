package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.Network;
import io.swarmd.api.RemoveTaskRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The rules for fields hold in each way that a spec gets into the store (docs/reference/teams/fields.md, section 3). Erin is an
 * admin.
 */
class TeamFieldsTest {

  private static final String MOUNTS_ROOT = "task { container { mounts { source: '/' target: '/m' } } }";

  private final ControlFixture control = new ControlFixture();

  @BeforeEach
  void twoTeamsShareTheCluster() {
    control.ingress();
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(parse(AccessPolicy.newBuilder(), """
        admins: 'erin' teams { name: 'pay' stacks: 'pay' }
        teams { name: 'shop' stacks: 'shop' members: 'alice' ports { first: 8000 last: 8099 }
          allow { mounts: '/srv/shop' networks: 'public' secrets: 'tls' volumes: 'media' } }""").build())
        .toResource(Optional.empty()));
    String named = "id: 'id-%s' spec { annotations { name: '%1$s' } }";
    for (String name : List.of("public", "pay_back")) {
      control.store.commit(parse(Network.newBuilder(), named.formatted(name)).build());
    }
    for (String name : List.of("tls", "pay_pw")) {
      control.store.commit(parse(Secret.newBuilder(), named.formatted(name)).build());
    }
    control.environment.runFor(Duration.ofMillis(1));
  }

  @AfterEach
  void close() {
    control.close();
  }

  private static <B extends Message.Builder> B parse(B builder, String text) {
    try {
      TextFormat.merge(text, builder);
      return builder;
    } catch (TextFormat.ParseException wrong) {
      throw new IllegalArgumentException(text, wrong);
    }
  }

  private ControlFixture as(String name) {
    control.user = User.newBuilder().setName(name).setWay(User.Way.CERTIFICATE).build();
    return control;
  }

  private static ServiceSpec.Builder web(String fields) {
    return ControlFixture.spec("shop_web").mergeFrom(parse(ServiceSpec.newBuilder(), fields).build());
  }

  private void update(String user, String id, UpdateServiceRequest.Builder request) {
    request.setServiceId(id).setServiceVersion(control.store.get(Table.SERVICE, id).getMeta().getVersion());
    as(user).call(stub -> stub.updateService(request.build()));
  }

  private void assertRejected(String mayNot, ThrowingCallable call) {
    long version = control.store.store().view().version();
    assertThatThrownBy(call).hasMessageStartingWith("PERMISSION_DENIED: team shop may not " + mayNot);
    assertThat(control.store.store().view().version()).isEqualTo(version);
  }

  @Tag("teams-14")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      task { container { image: 'host' } } | use the image host
      task { container { mounts { source: '/' target: '/m' } } } | mount / of the machine
      task { container { mounts { type: VOLUME source: 'pay_data' target: '/m' } } } | use the volume pay_data
      task { container { mounts { type: VOLUME target: '/m' volume_options { driver_config { \
        options { key: 'device' value: '/' } } } } } } | set service.task.container.mounts.volume_options.driver_config.options
      task { container { capability_add: 'CAP_SYS_ADMIN' } } | add the capability
      task { container { sysctls { key: 'net.ipv4.ip_forward' value: '1' } } } | set the sysctl
      task { container { privileges { seccomp { mode: UNCONFINED } } } } | set service.task.container.privileges.seccomp
      task { container { privileges { apparmor { mode: DISABLED } } } } | set service.task.container.privileges.apparmor
      task { log_driver { name: 'syslog' } } | use the log driver
      task { networks { target: 'id-pay_back' } } | use the network id-pay_back
      task { networks { target: 'id-public' aliases: 'pay_web' } } | have the alias pay_web
      task { resource_references { resource_id: 'id-pay_pw' resource_type: SECRET } } | set service.task.resource_references
      task { resources { reservations { generic { discrete_resource_spec { kind: 'gpu' value: 1 } } } } } | reserve GPUs
      endpoint { ports { target_port: 80 published_port: 9000 } } | publish port 9000
      annotations { labels { key: 'swarmd.privileged' value: 'true' } } | set the label swarmd.privileged
      """)
  void createUpdateAndRollbackRejectAlike(String fields, String mayNot) {
    assertRejected(mayNot, () -> as("alice").create(web(fields)));
    String id = as("alice").create(web("")).getId();
    assertRejected(mayNot, () -> update("alice", id, UpdateServiceRequest.newBuilder().setSpec(web(fields))));

    update("erin", id, UpdateServiceRequest.newBuilder().setSpec(web(fields)));
    update("alice", id, UpdateServiceRequest.newBuilder().setSpec(web("")));
    assertRejected(mayNot, () -> update("alice", id,
        UpdateServiceRequest.newBuilder().setSpec(web("")).setRollback(UpdateServiceRequest.Rollback.PREVIOUS)));
    assertRejected(mayNot, () -> update("alice", id, UpdateServiceRequest.newBuilder().setSpec(web("")).setRollbackTo(2)));
  }

  @Tag("teams-14")
  @Test
  void failedUpdateCannotRollBackToForbiddenSpec() {
    String rollsBack = "update { failure_action: ROLLBACK } ";
    String id = as("erin").create(web(MOUNTS_ROOT)).getId();
    update("alice", id, UpdateServiceRequest.newBuilder().setSpec(web(rollsBack)));
    assertThat(control.store.get(Table.SERVICE, id).hasPreviousSpec()).isFalse();

    update("alice", id, UpdateServiceRequest.newBuilder().setSpec(web(rollsBack + "task { force_update: 1 }")));
    assertThat(control.store.get(Table.SERVICE, id).getPreviousSpec()).isEqualTo(web(rollsBack).build());
  }

  @Tag("teams-14")
  @ParameterizedTest
  @CsvSource({"swarmd.canary, 1", "swarmd.update, blue-green"})
  void noRolloutKeepsForbiddenSpec(String label, String value) {
    String id = as("erin").create(web(MOUNTS_ROOT)).getId();
    ServiceSpec.Builder careful = web("annotations { labels { key: '%s' value: '%s' } }".formatted(label, value));
    assertRejected("mount / of the machine; the previous version does",
        () -> update("alice", id, UpdateServiceRequest.newBuilder().setSpec(careful)));
  }

  @Test
  void rollbackCannotCombineStickyMoveWithSharedVolume() {
    String id = as("alice").create(web("task { container { mounts { type: VOLUME source: 'media' target: '/m' } } }")).getId();
    update("alice", id, UpdateServiceRequest.newBuilder().setSpec(web(
        "update { failure_action: ROLLBACK } annotations { labels { key: 'swarmd.sticky' value: 'move' } }")));
    assertThat(control.store.get(Table.SERVICE, id).hasPreviousSpec()).isFalse();
  }

  @Tag("teams-25")
  @Test
  void aTaskThatAMemberRemovesCountsUntilItHasStopped() {
    String id = as("alice").create(web("")).getId();
    Task running = parse(Task.newBuilder(), "id: 't1' node_id: 'n1' slot: 1 desired_state: RUNNING status { state: RUNNING }")
        .setServiceId(id).build();
    control.store.commit(running);
    control.environment.runFor(Duration.ofMillis(1));
    as("alice").call(stub -> stub.removeTask(RemoveTaskRequest.newBuilder().setTaskId("t1").build()));
    assertThat(control.store.get(Table.TASK, "t1").getDesiredState()).isEqualTo(TaskState.REMOVE);

    as("erin").call(stub -> stub.removeTask(RemoveTaskRequest.newBuilder().setTaskId("t1").build()));
    assertThat(control.store.store().view().get(Table.TASK, "t1")).isEmpty();
  }

  @Tag("teams-15")
  @Test
  void foreignSecretIsDeniedByIdAndByRollback() {
    String secret = "task { container { secrets { secret_id: 'id-pay_pw' secret_name: '%s' file { name: 'pw' } } } }";
    for (String name : List.of("shop_pw", "pay_pw")) {
      assertThatThrownBy(() -> as("alice").create(web(secret.formatted(name))))
          .hasMessage("INVALID_ARGUMENT: secret not found: " + name);
    }

    String id = as("erin").create(web(secret.formatted("pay_pw"))).getId();
    update("alice", id, UpdateServiceRequest.newBuilder().setSpec(web("")));
    assertRejected("use the secret pay_pw", () -> update("alice", id,
        UpdateServiceRequest.newBuilder().setSpec(web("")).setRollback(UpdateServiceRequest.Rollback.PREVIOUS)));
  }

  @Tag("teams-16")
  @Tag("teams-24")
  @Test
  void acceptsAllowedFields() {
    ServiceSpec.Builder spec = web("""
        endpoint { ports { target_port: 80 published_port: 8001 } }
        task { networks { target: 'id-public' } container { mounts { source: '/srv/shop' target: '/m' }
          secrets { secret_id: 'id-tls' secret_name: 'tls' file { name: 'tls' } } } }""");

    assertThat(control.store.get(Table.SERVICE, as("alice").create(spec).getId()).getSpec()).isEqualTo(spec.build());
  }

  @Tag("teams-27")
  @Test
  void rejectsTaskLargerThanQuota() {
    control.store.commit(new Policy(parse(AccessPolicy.newBuilder(),
        "teams { name: 'shop' stacks: 'shop' members: 'alice' quota { nano_cpus: 8000000000 } }").build())
        .toResource(Optional.of(control.store.get(Table.RESOURCE, Policy.ID))));
    String limit = "task { resources { limits { nano_cpus: %d000000000 } } }";
    assertRejected("have a task with a limit of 9 CPUs", () -> as("alice").create(web(limit.formatted(9))));
    String id = as("alice").create(web(limit.formatted(8))).getId();
    assertRejected("have a task with a limit of 9 CPUs",
        () -> update("alice", id, UpdateServiceRequest.newBuilder().setSpec(web(limit.formatted(9)))));
  }

  @Tag("teams-14")
  @Test
  void networksSecretsAndClusterVolumesAreCheckedToo() {
    assertRejected("use the network driver macvlan", () -> as("alice").call(stub -> stub.createNetwork(parse(
        CreateNetworkRequest.newBuilder(),
        "spec { annotations { name: 'shop_n' } driver_config { name: 'macvlan' } }").build())));
    CreateSecretRequest.Builder login = parse(CreateSecretRequest.newBuilder(),
        "spec { annotations { name: 'shop_s' labels { key: 'swarmd.registry' value: 'example.com' } } }");
    login.getSpecBuilder().setData(ByteString.copyFromUtf8("{\"username\":\"a\",\"password\":\"b\"}"));
    assertRejected("set the label swarmd.registry", () -> as("alice").call(stub -> stub.createSecret(login.build())));
    assertRejected("add a volume to the group pay_all", () -> as("alice").call(stub -> stub.createVolume(parse(
        CreateVolumeRequest.newBuilder(),
        "spec { annotations { name: 'shop_v' } group: 'pay_all' driver { name: 'd' } access_mode { mount {} } }").build())));
  }
}
