import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;

/** Counts requests. The example's page fetches the count using this service's name. */
final class Counter {

  private static final int PORT = 7000;

  private Counter() {}

  public static void main(String[] arguments) throws IOException {
    AtomicLong callers = new AtomicLong();
    HttpServer server = HttpServer.create(new InetSocketAddress(PORT), 0);
    server.createContext("/", call -> {
      byte[] number = Long.toString(callers.incrementAndGet()).getBytes(StandardCharsets.UTF_8);
      call.sendResponseHeaders(200, number.length);
      call.getResponseBody().write(number);
      call.close();
    });
    server.start();
  }
}
