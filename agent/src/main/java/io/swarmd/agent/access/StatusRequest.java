package io.swarmd.agent.access;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.http.HttpHead;
import io.swarmd.http.MessageParser;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.eclipse.jetty.http.HttpCompliance;

/** One GET request, for its status and its error page. No HTTP client takes a socket from another network namespace. */
record StatusRequest(RouteRequest request, Socket socket) {

  private static final int FIRST_FINAL_STATUS = 200;
  private static final int FIRST_ERROR_STATUS = 400;
  private static final Duration BODY_TIMEOUT = Duration.ofMillis(500);
  private static final int STREAM = 1;
  private static final int PRIORITY_BYTES = 5;
  private static final int MAX_HEADER_BYTES = 64 << 10;

  /** @param body empty unless the status is an error of HTTP/1 */
  record Response(int status, String body) {}

  /** Blocks until the status has arrived or the socket is closed. Skips interim responses such as 103. */
  Response send() throws IOException {
    DataInputStream input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    try {
      return request.getH2C() ? new Response(sendHttp2(input), "") : sendHttp1(input);
    } catch (Http2Exception malformed) {
      throw new IOException(malformed);
    }
  }

  private Response sendHttp1(DataInputStream input) throws IOException {
    HttpHead head = HttpHead.request("GET", request.getPath()).with("Host", request.getHost()).with("Connection", "close");
    request.getHeadersMap().forEach(head::with);
    socket.getOutputStream().write(head.encode());
    while (true) {
      ByteBuf body = Unpooled.buffer();
      MessageParser response = MessageParser.responseTo("GET", HttpCompliance.RFC2616_LEGACY, part -> {
        body.writeBytes(part);
        return false;
      });
      while (!response.hasHead()) {
        response.parse(ByteBuffer.wrap(new byte[] {input.readByte()}));
      }
      if (response.status() >= FIRST_ERROR_STATUS) {
        readBody(input, response);
        return new Response(response.status(), ErrorPage.summary(ByteBufUtil.getBytes(body)));
      }
      if (response.status() >= FIRST_FINAL_STATUS) {
        return new Response(response.status(), "");
      }
    }
  }

  /** The status counts, whatever becomes of the body. */
  private void readBody(DataInputStream input, MessageParser response) {
    long deadline = System.nanoTime() + BODY_TIMEOUT.toNanos();
    try {
      socket.setSoTimeout((int) BODY_TIMEOUT.toMillis());
      for (int read = 0; read < ErrorPage.MAX_BYTES && !response.isComplete() && System.nanoTime() - deadline < 0; read++) {
        response.parse(ByteBuffer.wrap(new byte[] {input.readByte()}));
      }
    } catch (IOException endedOrSlow) {
      // What has arrived is the start of the page.
    }
  }

  private int sendHttp2(DataInputStream input) throws IOException, Http2Exception {
    Http2Headers headers =
        new DefaultHttp2Headers().method("GET").scheme("http").authority(request.getHost()).path(request.getPath());
    request.getHeadersMap().forEach(headers::add);
    ByteBuf block = Unpooled.buffer();
    new DefaultHttp2HeadersEncoder().encodeHeaders(STREAM, headers, block);
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    writeFrame(Http2FrameTypes.SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
    writeFrame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, STREAM, block);
    DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false, MAX_HEADER_BYTES);
    int status = 0;
    while (status < FIRST_FINAL_STATUS) {
      status = Integer.parseInt(String.valueOf(decoder.decodeHeaders(STREAM, readHeaderBlock(input)).status()));
    }
    return status;
  }

  private ByteBuf readHeaderBlock(DataInputStream input) throws IOException {
    ByteBuf block = Unpooled.buffer(0, MAX_HEADER_BYTES);
    while (true) {
      int length = (input.readUnsignedShort() << Byte.SIZE) | input.readUnsignedByte();
      byte type = input.readByte();
      Http2Flags flags = new Http2Flags(input.readByte());
      input.skipNBytes(Integer.BYTES); // there is only one stream
      if (length > MAX_HEADER_BYTES) {
        throw new IOException("the response is not HTTP/2");
      }
      ByteBuf payload = Unpooled.wrappedBuffer(input.readNBytes(length));
      if (type == Http2FrameTypes.SETTINGS && !flags.ack()) {
        writeFrame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, Unpooled.EMPTY_BUFFER);
      } else if (type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION) {
        int padding = flags.paddingPresent() ? payload.readUnsignedByte() : 0;
        payload.skipBytes(flags.priorityPresent() ? PRIORITY_BYTES : 0);
        block.writeBytes(payload, payload.readableBytes() - padding);
        if (flags.endOfHeaders()) {
          return block;
        }
      }
    }
  }

  private void writeFrame(byte type, int flags, int stream, ByteBuf payload) throws IOException {
    ByteBuf frame = Unpooled.buffer().writeMedium(payload.readableBytes()).writeByte(type).writeByte(flags).writeInt(stream);
    frame.writeBytes(payload).readBytes(socket.getOutputStream(), frame.readableBytes());
  }
}
