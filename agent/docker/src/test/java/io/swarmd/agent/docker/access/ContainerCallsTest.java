package io.swarmd.agent.docker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.docker.access.ContainerAccess.ContainerCalls;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.EngineHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Remote calls may inspect one container and work in it, but not start or stop it. */
class ContainerCallsTest {

  private static String target(String line) {
    String[] words = line.split(" ", 2);
    return ContainerCalls.target(EngineCall.newBuilder().setMethod(words[0]).setTarget(words[1]).build(), "c0",
        command -> command.equals("e0") ? "c0" : "another");
  }

  @ParameterizedTest
  @CsvSource({
    "GET /v1.41/containers/web.1.x/json, /v1.41/containers/c0/json",
    "GET /containers/other/logs?follow=1&tail=2, /containers/c0/logs?follow=1&tail=2",
    "PUT /v1.41/containers/x/archive?path=%2Ftmp, /v1.41/containers/c0/archive?path=%2Ftmp",
    "POST /v1.41/containers/x/exec, /v1.41/containers/c0/exec",
    "POST /v1.41/exec/e0/start, /v1.41/exec/e0/start",
  })
  void alwaysTargetsTaskContainer(String asked, String sent) {
    assertThat(target(asked)).isEqualTo(sent);
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "POST /containers/x/kill", "POST /containers/x/stop", "POST /containers/x/restart", "POST /containers/x/pause",
    "POST /containers/x/update", "POST /containers/x/rename?name=y", "DELETE /containers/x", "POST /containers/create",
    "GET /containers/json", "GET /images/json", "POST /exec/e1/start", "GET /containers/x/../y/json",
    "GET /containers/x/json HTTP/1.1\r\nHost: y", "GET /containers/x/json?a b"
  })
  void rejectsLifecycleAndUnrelatedCalls(String line) {
    assertThatThrownBy(() -> target(line)).isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("the swarm starts and stops");
  }

  @Test
  void headersHaveOneLine() {
    EngineHeader.Builder header = EngineHeader.newBuilder().setName("X-A").setValue("b\tc");
    assertThat(ContainerCalls.isValidHeader(header.build())).isTrue();
    assertThat(ContainerCalls.isValidHeader(header.setValue("b\r\nX: y").build())).isFalse();
    assertThat(ContainerCalls.isValidHeader(header.setValue("b").setName("X A").build())).isFalse();
  }
}
