package io.swarmd.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.EngineHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class HttpHeadTest {

  @Test
  void requestLineAndHeadersEndWithAnEmptyLine() {
    EngineCall call = EngineCall.newBuilder().setMethod("POST").setTarget("/containers/a/wait?condition=next-exit")
        .addHeaders(EngineHeader.newBuilder().setName("Host").setValue("engine"))
        .addHeaders(EngineHeader.newBuilder().setName("X-Name").setValue("é")).build();

    assertThat(HttpHead.request(call).encode()).asString(StandardCharsets.ISO_8859_1)
        .isEqualTo("POST /containers/a/wait?condition=next-exit HTTP/1.1\r\nHost: engine\r\nX-Name: é\r\n\r\n");
  }

  @Test
  void rejectsLineBreaks() {
    assertThatThrownBy(() -> HttpHead.simpleGet("/a\nb")).hasMessageContaining("line break");
    assertThatThrownBy(() -> HttpHead.response("200 OK").with("Name", "a\rb")).hasMessageContaining("line break");
  }

  @Test
  void chunkedAndFixedLengthBodiesAreReadBack() throws IOException {
    byte[] body = "abcdefghijklmnopqrstuvwxyz".getBytes(StandardCharsets.US_ASCII);
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    sent.write(HttpHead.response("200 OK").with("Transfer-Encoding", "chunked").encode());
    sent.write(HttpHead.chunk(body, 17));
    sent.write(HttpHead.chunk(body, 0));
    sent.write(HttpHead.response("200 OK").encode(body));
    sent.write(HttpHead.response("200 OK").with("Content-Length", 1).encode());

    HttpMessages responses = HttpMessages.responses(new ByteArrayInputStream(sent.toByteArray()));
    assertThat(responses.next().orElseThrow().body()).isEqualTo(ByteBuffer.wrap(body, 0, 17));
    assertThat(responses.next().orElseThrow().body()).isEqualTo(ByteBuffer.wrap(body));
    assertThatThrownBy(responses::next).isInstanceOf(EOFException.class);
  }
}
