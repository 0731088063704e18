package io.swarmd.dockerapi.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.system.SystemRoutes.Information;
import org.junit.jupiter.api.Test;

class InformationTest {

  /** Portainer uses the name to find the agent on a task's node. */
  @Test
  void configuredHostNameIsShown() {
    ObjectNode engine = JsonNodeFactory.instance.objectNode().put("Name", "machine");
    Program unnamed = new Program("1.0", "other", "x86_64", "6.1", "Debian", 2, 1, "/state");
    assertThat(Information.beside(engine, unnamed).get("Name").asText()).isEqualTo("machine");
    Program named = new Program("1.0", "given", true, "x86_64", "6.1", "Debian", 2, 1, "/state");
    assertThat(Information.beside(engine, named).get("Name").asText()).isEqualTo("given");
  }
}
