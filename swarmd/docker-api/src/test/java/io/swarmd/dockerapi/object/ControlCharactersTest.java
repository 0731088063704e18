package io.swarmd.dockerapi.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import org.junit.jupiter.api.Test;

/**
 * Texts from nodes and programs that {@code docker} prints unchanged contain no control characters that could change the
 * terminal.
 */
class ControlCharactersTest {

  private static final String TEXT = "no \u001b[31mcommand\nforged";
  private static final String SHOWN = "no \\u001b[31mcommand\\nforged";

  @Test
  void controlCharactersAreEscaped() {
    Task.Builder task = Task.newBuilder();
    task.getStatusBuilder().setErr(TEXT);
    assertThat(TaskShapes.TASK.toJson(task.build()).at("/Status/Err").asText()).isEqualTo(SHOWN);

    Node.Builder node = Node.newBuilder();
    node.getDescriptionBuilder().setHostname(TEXT);
    assertThat(NodeShapes.NODE.toJson(node.build()).at("/Description/Hostname").asText()).isEqualTo(SHOWN);

    Service.Builder service = Service.newBuilder();
    service.getUpdateStatusBuilder().setMessage(TEXT);
    assertThat(ServiceShapes.SERVICE.toJson(service.build()).at("/UpdateStatus/Message").asText()).isEqualTo(SHOWN);
  }

  @Test
  void emptyTextsAreLeftOut() {
    assertThat(TaskShapes.TASK.toJson(Task.newBuilder().build()).at("/Status/Err").isMissingNode()).isTrue();
  }
}
