package io.swarmd.store.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.Restarts;
import io.swarmd.api.v1.Rollout;
import io.swarmd.api.v1.ScheduledRuns;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.release.NewField;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.simulated.StoreFixture;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a leader writes while managers of older releases follow it, and who may become a manager afterwards. */
class UpgradeGateTest {

  private final StoreFixture store = StoreFixture.leading(new SimulatedEnvironment(1));

  /** A node that describes itself as that release does. */
  private static Node node(String name, NodeRole role, Release release) {
    Node.Builder node = Node.newBuilder().setId(name).setRole(role);
    node.getSpecBuilder().setDesiredRole(role);
    node.getDescriptionBuilder().setHostname(name).setCanManage(true).setKnowsTeams(!release.isBefore(Release.THIRD))
        .setRelease(release.isBefore(Release.FOURTH) ? 0 : release.number());
    if (!release.isBefore(Release.SECOND)) {
      node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.CARRIES, NetworkLabels.NONE);
    }
    return node.build();
  }

  private static Node manager(String name, Release release) {
    return node(name, NodeRole.MANAGER, release);
  }

  private static Service service(String... labels) {
    Service.Builder service = Service.newBuilder().setId("s");
    service.getSpecBuilder().getAnnotationsBuilder().setName("nightly");
    Stream.of(labels).forEach(label -> service.getSpecBuilder().getAnnotationsBuilder().putLabels(label, "1"));
    return service.build();
  }

  private Optional<String> rejectionAsManager(Release release) {
    return UpgradeGate.rejectionAsManager(store.view(), release);
  }

  private void newLeader() {
    store.update(transaction -> {
      UpgradeGate.recordEarlierUse(transaction);
      return null;
    });
  }

  static Stream<NewField> gatedFields() {
    return NewField.ALL.stream().filter(added -> added.action() != NewField.MixedVersionAction.WRITE);
  }

  private static Message.Builder withSomeValue(Message.Builder object, FieldDescriptor field) {
    Object value = switch (field.getJavaType()) {
      case BOOLEAN -> true;
      case LONG -> 1L;
      case INT -> 1;
      case STRING -> "a";
      case BYTE_STRING -> ByteString.copyFromUtf8("a");
      case ENUM -> field.getEnumType().getValues().getLast();
      default -> withSomeValue(object.newBuilderForField(field),
          field.getMessageType().getFields().stream().filter(inner -> !inner.isRepeated()).findFirst().orElseThrow()).build();
    };
    return object.setField(field, field.isRepeated() ? List.of(value) : value);
  }

  @ParameterizedTest
  @MethodSource("gatedFields")
  void aNewFieldIsWrittenOnlyAfterTheLastManagerIsUpgraded(NewField added) {
    Table<?> table = Table.ALL.stream()
        .filter(kind -> kind.defaultInstance().getDescriptorForType() == added.field().getContainingType())
        .findFirst().orElseThrow();
    Message.Builder plain = table.defaultInstance().toBuilder();
    plain.setField(plain.getDescriptorForType().findFieldByName("id"), "x");
    // Volumes need a release by themselves. Without managers nothing is checked or recorded.
    store.commit(plain.build());
    Message changed = withSomeValue(plain, added.field()).build();
    Release older = new Release(added.since().number() - 1);
    store.commit(manager("m1", Release.CURRENT), manager("m2", older));

    if (added.action() == NewField.MixedVersionAction.REFUSE) {
      assertThatThrownBy(() -> store.commit(changed)).hasMessageContaining("upgrade m2 (" + older + ") first");
    } else {
      store.commit(changed);
    }
    assertThat(store.get(table, "x").getAllFields().containsKey(added.field())).isFalse();
    assertThat(rejectionAsManager(older)).isEmpty();

    store.commit(manager("m2", added.since()));
    store.commit(changed);
    assertThat(store.get(table, "x").getAllFields().containsKey(added.field())).isTrue();
    assertThat(rejectionAsManager(older)).isPresent();
    assertThat(rejectionAsManager(added.since())).isEmpty();
  }

  @Test
  void rejectionNamesLabelAndManagersButNoWorker() {
    Node promoted = node("w2", NodeRole.WORKER, Release.SECOND);
    store.commit(manager("m1", Release.CURRENT), manager("m2", Release.FIRST), manager("m3", Release.THIRD),
        node("w1", NodeRole.WORKER, Release.FIRST),
        promoted.toBuilder().setSpec(promoted.getSpec().toBuilder().setDesiredRole(NodeRole.MANAGER)).build());

    assertThatThrownBy(() -> store.commit(service("swarmd.schedule"))).isInstanceOf(StoreException.class).hasMessage(
        "label swarmd.schedule of service nightly needs a newer swarmd on all managers: upgrade m2 (0.1), w2 (0.2) "
            + "first (if one no longer exists, remove it)");
    assertThat(store.view().all(Table.SERVICE)).isEmpty();
  }

  @Test
  void rejectedManagerBlocksNoFeatureForCallersWhoCannotSeeTheRecord() {
    store.commit(manager("m1", Release.CURRENT));
    store.commit(service("swarmd.schedule"));
    store.commit(manager("m2", Release.FIRST));
    StoreView ofViewer = VisibleObjects.of(store.view(), new Rights(Optional.empty(), false, false, true, List.of()));

    assertThat(ofViewer.get(Table.EXTENSION, UpgradeGate.RECORD)).isEmpty();
    assertThat(UpgradeGate.isOpen(ofViewer, Release.THIRD)).isTrue();
  }

  @Test
  void aNewKeyOfThePolicyWaitsForAllManagers() {
    store.commit(manager("m1", Release.CURRENT), manager("m2", Release.THIRD), Policy.EXTENSION);
    AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAdmins("erin");
    store.commit(new Policy(policy.build()).toResource(Optional.empty()));
    policy.getOidcBuilder().setTrustEmail(true);
    Message trusting = new Policy(policy.build()).toResource(Optional.empty());

    assertThatThrownBy(() -> store.commit(trusting)).hasMessageContainingAll("oidc.trust_email", "upgrade m2 (0.3)");
    store.commit(manager("m2", Release.CURRENT));
    store.commit(trusting);
    assertThat(rejectionAsManager(Release.THIRD)).isPresent();
  }

  @Test
  void implicitAndHelperLabelsPass() {
    store.commit(manager("m2", Release.FIRST));
    store.commit(service("swarmd.built-image", "swarmd.create-host-path", "swarmd.rebalance", "swarm.cronjob.enable"));
    assertThat(rejectionAsManager(Release.FIRST)).isEmpty();
  }

  @Test
  void labelAcceptedByOlderLeaderCanBeKeptOrRemoved() {
    store.commit(service("swarmd.canary"));
    store.commit(manager("m2", Release.SECOND));
    store.commit(service("swarmd.canary", "other"));

    Service without = service().toBuilder().setPreviousSpec(service("swarmd.canary").getSpec())
        .setRollout(Rollout.getDefaultInstance()).build();
    store.commit(without);
    assertThat(store.get(Table.SERVICE, "s").hasRollout()).as("an empty field would end the manager, too").isFalse();
    store.commit(service("swarmd.canary"));
    assertThat(store.get(Table.SERVICE, "s").getSpec()).as("after a rollback").isEqualTo(without.getPreviousSpec());
  }

  @Test
  void theRestOfAWriteStaysWhenAFieldIsDropped() {
    store.commit(manager("m2", Release.SECOND), Task.newBuilder().setId("t").build());
    store.commit(Task.newBuilder().setId("t").setGaveWay(true).setDesiredState(TaskState.SHUTDOWN).build());
    assertThat(store.get(Table.TASK, "t").getDesiredState()).isEqualTo(TaskState.SHUTDOWN);
  }

  @Test
  void aRestartKeepsNoReleaseOut() {
    store.commit(manager("m1", Release.CURRENT),
        Task.newBuilder().setId("t").setRestarts(Restarts.newBuilder().setCount(1)).build());
    assertThat(store.get(Table.TASK, "t").hasRestarts()).isTrue();
    assertThat(rejectionAsManager(Release.FIRST)).isEmpty();
  }

  @Test
  void removedFeatureInLogStillExcludesOlderManagers() {
    store.commit(manager("m1", Release.CURRENT), service("swarmd.stopped"));
    store.delete(Table.SERVICE, "s");
    assertThat(rejectionAsManager(Release.SECOND)).contains("its swarmd is of an older release, and this swarm uses features "
        + "introduced in release 0.3 (label swarmd.stopped of service nightly); upgrade it first");
  }

  @Test
  void nodeRejectedAsManagerBlocksNothing() {
    store.commit(manager("m1", Release.CURRENT), service("swarmd.stopped"));
    store.commit(manager("late", Release.SECOND));
    store.commit(service("swarmd.schedule"));
    assertThat(UpgradeGate.isOpen(store.view(), Release.THIRD)).isTrue();
    assertThat(UpgradeGate.isOpen(store.view(), Release.FOURTH)).isTrue();
  }

  @Test
  void aLaterReleaseThanThisOneUnderstandsAll() {
    store.commit(manager("m1", new Release(99)));
    assertThat(UpgradeGate.isOpen(store.view(), Release.CURRENT)).isTrue();
  }

  @Test
  void leadersOfTheThirdReleaseMayHaveWrittenAnything() {
    store.commit(manager("m1", Release.CURRENT), manager("m2", Release.THIRD), manager("m3", Release.SECOND));
    newLeader();
    assertThat(UpgradeGate.isOpen(store.view(), Release.THIRD)).as("while m3 follows").isFalse();

    store.commit(manager("m3", Release.CURRENT));
    newLeader();
    assertThat(rejectionAsManager(Release.SECOND)).isPresent();
    assertThat(rejectionAsManager(Release.THIRD)).isEmpty();
  }

  @Test
  void aLostOlderManagerDoesNotStopSchedulesThatRunAlready() {
    store.commit(service().toBuilder().setScheduledRuns(ScheduledRuns.newBuilder().setSchedule("@daily")).build());
    store.commit(manager("m1", Release.THIRD), manager("lost", Release.SECOND));
    newLeader();
    assertThat(UpgradeGate.isOpen(store.view(), Release.THIRD)).isTrue();
  }

  @Test
  void leadersOfTheSecondReleaseWroteANewFieldOnlyForEngines() {
    store.commit(Node.newBuilder().setId("e1").setSwarmdBeside("m1").build());
    store.commit(manager("m1", Release.SECOND));
    newLeader();
    assertThat(rejectionAsManager(Release.FIRST)).isPresent();
    assertThat(rejectionAsManager(Release.SECOND)).isEmpty();
  }

  @Test
  void newSwarmAcceptsManagersOfAnyRelease() {
    store.commit(manager("m1", Release.CURRENT));
    newLeader();
    assertThat(rejectionAsManager(Release.FIRST)).isEmpty();
  }
}
