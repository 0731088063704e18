package io.swarmd.model.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.model.update.UpdateRule;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StickyTest {

  private static ServiceSpec spec(String value, Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("db").putLabels(Sticky.LABEL, value);
    spec.getReplicatedBuilder().setReplicas(2);
    change.accept(spec);
    return spec.build();
  }

  private static String validate(String value, Consumer<ServiceSpec.Builder> change) {
    return Sticky.validate(spec(value, change)).orElse("");
  }

  private static Mount.Builder volume(ServiceSpec.Builder spec, String source) {
    return spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource(source)
        .setTarget("/data");
  }

  @Test
  void readsTheLabel() {
    assertThat(Sticky.of(spec(" True", spec -> { }))).isEqualTo(Sticky.STAY);
    assertThat(Sticky.of(spec("move", spec -> { }))).isEqualTo(Sticky.MOVE);
    assertThat(Sticky.of(spec("false", spec -> { }))).isEqualTo(Sticky.OFF);
    assertThat(validate("yes", spec -> { })).isEqualTo("label swarmd.sticky: 'yes' is not true, move or false");
  }

  @Test
  void rejectsTransientSlotsAndTwoWriters() {
    assertThat(validate("true", ServiceSpec.Builder::getReplicatedJobBuilder)).contains("no persistent slots");
    assertThat(validate("true", spec -> spec.getAnnotationsBuilder().putLabels("swarmd.schedule", "@daily")))
        .contains("schedule");
    assertThat(validate("true", ServiceSpec.Builder::getGlobalBuilder)).contains("global");
    assertThat(validate("false", ServiceSpec.Builder::getGlobalBuilder)).isEmpty();
    assertThat(validate("true", spec -> spec.getUpdateBuilder().setOrder(UpdateOrder.START_FIRST))).contains("start-first");
    assertThat(validate("move", spec -> spec.getRollbackBuilder().setOrder(UpdateOrder.START_FIRST))).contains("start-first");
    assertThat(validate("true", spec -> spec.getAnnotationsBuilder().putLabels("swarmd.update", "blue-green"))).contains("two");
    assertThat(validate("true", spec -> spec.getAnnotationsBuilder().putLabels("swarmd.rebalance", "true")))
        .contains("rebalance");
  }

  @Test
  void movesOnlyVolumesThatBelongToOneSlot() {
    assertThat(validate("move", spec -> volume(spec, ""))).isEmpty();
    assertThat(validate("move", spec -> volume(spec, "data-{{.Task.Slot}}"))).isEmpty();
    assertThat(validate("true", spec -> volume(spec, "data"))).isEmpty();
    assertThat(validate("move", spec -> volume(spec, "data"))).contains("/data", "several slots", "data-{{.Task.Slot}}");
    assertThat(validate("move", spec -> volume(spec.setReplicated(spec.getReplicatedBuilder().setReplicas(1)), "data")))
        .isEmpty();
    for (boolean scaled : new boolean[] {true, false}) {
      assertThat(validate("move", spec -> {
        volume(spec.setReplicated(spec.getReplicatedBuilder().setReplicas(1)), "data");
        spec.getAnnotationsBuilder().putLabels("swarm.autoscaler", Boolean.toString(scaled));
      }).contains("several slots")).as("swarm.autoscaler=%s", scaled).isEqualTo(scaled);
    }
    assertThat(validate("move", spec -> volume(spec, "{{.Task.Name}}"))).contains("differs");
    assertThat(validate("move", spec -> volume(spec, "{{.Node.Hostname}}-{{.Task.Slot}}"))).contains("differs");
    assertThat(validate("move", spec -> volume(spec, "{{.Task.Sloth}}"))).contains("expanding mounts failed");
    assertThat(validate("move", spec -> volume(spec, "").getVolumeOptionsBuilder().getDriverConfigBuilder()
        .putOptions("type", "nfs"))).contains("without options");
    assertThat(validate("move", spec -> volume(spec, "/srv").setType(Mount.Type.BIND))).contains("only volumes");
    assertThat(validate("move", spec -> volume(spec, "/srv").setType(Mount.Type.BIND).setReadonly(true))).isEmpty();
  }

  @Test
  void rollbackToRejectedSpecNeitherMovesNorStartsFirst() {
    ServiceSpec spec = spec("move", old -> {
      volume(old, "data");
      old.getUpdateBuilder().setOrder(UpdateOrder.START_FIRST);
    });
    assertThat(Sticky.of(spec)).isEqualTo(Sticky.STAY);
    assertThat(UpdateRule.of(Service.newBuilder().setSpec(spec).build()).order()).isEqualTo(UpdateOrder.STOP_FIRST);
  }

  @Test
  void containerNodeCopiesOnlyIfItReportsSupport() {
    Node.Builder node = Node.newBuilder();
    assertThat(Sticky.copies(node.build())).isFalse();
    node.getDescriptionBuilder().getEngineBuilder().putLabels("executor", "docker");
    assertThat(Sticky.copies(node.build())).isFalse();
    node.getDescriptionBuilder().getEngineBuilder().putLabels("swarmd.engine.runtimes", "runc");
    assertThat(Sticky.copies(node.build())).isFalse();
    node.getDescriptionBuilder().getEngineBuilder().putLabels("swarmd.copies-volumes", "true");
    assertThat(Sticky.copies(node.build())).isTrue();
  }

  @Test
  void homeOfAReplicaIsNamedAfterIt() {
    Replica replica = new Replica("db", 2);
    Home home = Home.undecided(replica.home("shop:/srv/a@b")).on("n1", "w1");
    Resource stored = home.resource(Optional.empty());

    assertThat(Home.of(stored)).contains(home);
    assertThat(Replica.in(home.name())).contains(replica);
    assertThat(home.localName()).isEqualTo("shop:/srv/a@b");
    assertThat(Replica.in(home.localName())).isEmpty();
    assertThat(home.forgotten(stored).isForgotten()).isTrue();
    assertThat(Home.of(stored.toBuilder().setId("made-by-a-user").build())).isEmpty();
  }
}
