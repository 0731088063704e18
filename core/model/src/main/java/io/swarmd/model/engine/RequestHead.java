package io.swarmd.model.engine;

import io.swarmd.api.v1.EngineCall;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Writes requests to a Docker Engine as HTTP/1.1. */
public final class RequestHead {

  private RequestHead() {}

  /** The request without its body. The caller makes sure that no header contains a line break. */
  public static ByteBuffer of(EngineCall call) {
    StringBuilder head = new StringBuilder(call.getMethod()).append(' ').append(call.getTarget()).append(" HTTP/1.1\r\n");
    call.getHeadersList().forEach(header ->
        head.append(header.getName()).append(": ").append(header.getValue()).append("\r\n"));
    return StandardCharsets.ISO_8859_1.encode(head.append("\r\n").toString());
  }
}
