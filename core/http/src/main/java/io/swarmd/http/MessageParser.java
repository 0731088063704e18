package io.swarmd.http;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;

/** Parses one HTTP message from bytes that the caller supplies as they arrive. Not thread-safe. */
public final class MessageParser {

  /** Engines up to 20.10 leave the host empty. */
  public static final HttpCompliance ENGINES =
      HttpCompliance.RFC7230.with("engines", HttpCompliance.Violation.UNSAFE_HOST_HEADER);
  private static final int MAX_HEAD_BYTES = 64 << 10;

  final HttpParser parser;
  String method = "";
  String target = "";
  private final String subject;
  private final Predicate<ByteBuffer> onContent;
  private final HttpFields.Mutable headers = HttpFields.build();
  private int status;
  private boolean hasHead;
  private boolean isComplete;
  private String error = "";

  MessageParser(boolean isRequest, HttpCompliance rules, Predicate<ByteBuffer> onContent) {
    this.subject = isRequest ? "the request" : "the response";
    this.onContent = onContent;
    this.parser = isRequest ? new HttpParser((HttpParser.RequestHandler) new Handler(), MAX_HEAD_BYTES, rules)
        : new HttpParser((HttpParser.ResponseHandler) new Handler(), MAX_HEAD_BYTES, rules);
  }

  /** @param onContent receives each part of the body, and returns whether {@link #parse} should pause after it */
  public static MessageParser responseTo(String method, HttpCompliance rules, Predicate<ByteBuffer> onContent) {
    MessageParser response = new MessageParser(false, rules, onContent);
    response.parser.setHeadResponse(method.equals("HEAD"));
    return response;
  }

  /** Consumes bytes, at most to the end of the message. */
  public void parse(ByteBuffer bytes) throws IOException {
    parser.parseNext(bytes);
    if (!error.isEmpty()) {
      throw new IOException(subject + " is not HTTP: " + error);
    }
  }

  /** Reports that the connection has closed, which completes a body without a length. */
  public void endInput() throws EOFException {
    if (hasHead && !isComplete) {
      parser.atEOF();
      parser.parseNext(ByteBuffer.allocate(0));
    }
    if (!isComplete) {
      throw new EOFException(subject + " was truncated");
    }
  }

  /** Returns 0 for a request, and before the status line has arrived. */
  public int status() {
    return status;
  }

  public HttpFields headers() {
    return headers;
  }

  public boolean hasHead() {
    return hasHead;
  }

  public boolean isComplete() {
    return isComplete;
  }

  private final class Handler implements HttpParser.RequestHandler, HttpParser.ResponseHandler {

    @Override
    public void startRequest(String name, String uri, HttpVersion version) {
      method = name;
      target = uri;
    }

    @Override
    public void startResponse(HttpVersion version, int code, String reason) {
      status = code;
    }

    @Override
    public void parsedHeader(HttpField field) {
      headers.add(field);
    }

    @Override
    public boolean headerComplete() {
      hasHead = true;
      return false;
    }

    @Override
    public boolean content(ByteBuffer content) {
      return onContent.test(content);
    }

    @Override
    public boolean contentComplete() {
      return false;
    }

    @Override
    public boolean messageComplete() {
      isComplete = true;
      return true;
    }

    @Override
    public void earlyEOF() {
      error = "malformed body"; // Jetty also reports a bad chunk this way
    }

    @Override
    public void badMessage(HttpException failure) {
      error = String.valueOf(failure.getReason());
    }
  }
}
