package io.swarmd.model.loss;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.service.NodeLoss;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLossLabelTest {

  private static ServiceSpec.Builder spec(String policy) {
    return ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().putLabels(NodeLoss.LABEL, policy));
  }

  @ParameterizedTest
  @CsvSource({
      "stop, a, b, 'is not replace, wait or at-most-one'",
      "wait, swarmd.schedule, @daily, only for replicated services",
      "at-most-one, swarmd.update, blue-green, cannot be combined with swarmd.update=blue-green",
      "at-most-one, swarmd.rebalance, true, cannot be combined with swarmd.rebalance"})
  void conflictsAreNamed(String policy, String label, String value, String error) {
    ServiceSpec.Builder spec = spec(policy);
    spec.getAnnotationsBuilder().putLabels(label, value);
    assertThat(NodeLossLabel.validate(spec.build()).orElseThrow()).startsWith("label swarmd.on-node-loss: ").contains(error);
  }

  @Test
  void onlyAtMostOneExcludesStartFirst() {
    UpdateConfig startFirst = UpdateConfig.newBuilder().setOrder(UpdateOrder.START_FIRST).build();
    assertThat(NodeLossLabel.validate(spec("wait").setUpdate(startFirst).build())).isEmpty();
    assertThat(NodeLossLabel.validate(spec("at-most-one").setUpdate(startFirst).build())).isPresent();
    assertThat(NodeLossLabel.validate(spec("at-most-one").setRollback(startFirst).build())).isPresent();
  }

  @Test
  void onlyAtMostOneReplacesTasks() {
    assertThat(KnownLabels.replaceTask(spec("wait").build(), Annotations.getDefaultInstance())).isFalse();
    assertThat(KnownLabels.replaceTask(spec("at-most-one").build(), Annotations.getDefaultInstance())).isTrue();
    assertThat(KnownLabels.replaceTask(ServiceSpec.getDefaultInstance(), spec("at-most-one").getAnnotations())).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"false, 0, false", "true, 4, false", "true, 7, true"})
  void enginesAndOlderReleasesAreNotTrustedToStopATask(boolean isSwarmd, int release, boolean stops) {
    Node node = Node.newBuilder().setDescription(NodeDescription.newBuilder().setCanManage(isSwarmd).setRelease(release)).build();
    Task task = Task.newBuilder().setServiceAnnotations(spec("at-most-one").getAnnotations()).build();
    assertThat(AtMostOne.isStoppedBy(node, task)).isEqualTo(stops);
  }
}
