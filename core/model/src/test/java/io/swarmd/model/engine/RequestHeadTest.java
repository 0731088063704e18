package io.swarmd.model.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.EngineHeader;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RequestHeadTest {

  @Test
  void requestLineAndHeadersEndWithAnEmptyLine() {
    EngineCall call = EngineCall.newBuilder().setMethod("POST").setTarget("/containers/a/wait?condition=next-exit")
        .addHeaders(EngineHeader.newBuilder().setName("Host").setValue("engine"))
        .addHeaders(EngineHeader.newBuilder().setName("X-Name").setValue("é")).build();
    assertThat(StandardCharsets.ISO_8859_1.decode(RequestHead.of(call)).toString())
        .isEqualTo("POST /containers/a/wait?condition=next-exit HTTP/1.1\r\nHost: engine\r\nX-Name: é\r\n\r\n");
  }
}
