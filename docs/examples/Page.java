import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;

/**
 * A page that shows the responding task, the caller, and the request number. {@code TASK} is the task's own name, and {@code
 * COUNTER} the address of the counter service.
 */
final class Page {

  private static final int PORT = 8080;
  private static final int GRACE_SECONDS = 5;

  private Page() {}

  public static void main(String[] arguments) throws IOException {
    HttpClient client = HttpClient.newHttpClient();
    HttpRequest question = HttpRequest.newBuilder(URI.create("http://" + System.getenv("COUNTER") + "/")).build();
    HttpServer server = HttpServer.create(new InetSocketAddress(PORT), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", call -> {
      byte[] text = (System.getenv("TASK") + " answers " + call.getRemoteAddress().getAddress().getHostAddress()
          + ", call " + ask(client, question) + "\n").getBytes(StandardCharsets.UTF_8);
      call.sendResponseHeaders(200, text.length);
      call.getResponseBody().write(text);
      call.close();
    });
    // Finish in-flight requests when the task is stopped.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> server.stop(GRACE_SECONDS)));
    server.start();
  }

  private static String ask(HttpClient client, HttpRequest question) throws IOException {
    try {
      return client.send(question, HttpResponse.BodyHandlers.ofString()).body();
    } catch (InterruptedException interrupted) {
      throw new IOException(interrupted);
    }
  }
}
