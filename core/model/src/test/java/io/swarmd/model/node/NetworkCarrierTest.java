package io.swarmd.model.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkCarrierTest {

  @ParameterizedTest
  @CsvSource({"docker,overlay,SWARMD", "process,overlay,SWARMD", "docker,none,NOBODY", "docker,'',NOBODY",
      "'','',DOCKER_ENGINE"})
  void engineLabelsDetermineTheCarrier(String executor, String carries, NetworkCarrier carrier) {
    Node.Builder node = Node.newBuilder();
    put(node, NetworkCarrier.EXECUTOR_LABEL, executor);
    put(node, NetworkLabels.CARRIES, carries);
    assertThat(NetworkCarrier.of(node.build())).isEqualTo(carrier);
  }

  @Test
  void ignoresUserLabels() {
    Node.Builder node = Node.newBuilder();
    node.getSpecBuilder().getAnnotationsBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker");
    assertThat(NetworkCarrier.of(node.build())).isEqualTo(NetworkCarrier.DOCKER_ENGINE);
  }

  private static void put(Node.Builder node, String label, String value) {
    if (!value.isEmpty()) {
      node.getDescriptionBuilder().getEngineBuilder().putLabels(label, value);
    }
  }
}
