import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

/**
 * Lets a browser reach the web UI of bin/quickstart, whose managers are in network namespaces. Listens on loopback, and connects
 * each client to the input and output of a new process. Arguments: the port, then the command.
 */
final class WebProxy {

  private WebProxy() {}

  public static void main(String[] arguments) throws IOException {
    List<String> command = List.of(arguments).subList(1, arguments.length);
    try (ServerSocket server = new ServerSocket(Integer.parseInt(arguments[0]), 0, InetAddress.getLoopbackAddress())) {
      while (!server.isClosed()) {
        Socket client = server.accept();
        Thread.ofPlatform().start(() -> serve(client, command));
      }
    }
  }

  private static void serve(Socket client, List<String> command) {
    try (client) {
      Process manager = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      InputStream requests = client.getInputStream();
      Thread.ofPlatform().start(() -> copy(requests, manager.getOutputStream()));
      copy(manager.getInputStream(), client.getOutputStream());
    } catch (IOException failure) {
      System.err.println("no connection to a manager: " + failure.getMessage());
    }
  }

  /** Forwards each chunk at once, as the page's updates are streamed. Then closes the receiver. */
  private static void copy(InputStream from, OutputStream to) {
    byte[] piece = new byte[8192];
    try (to) {
      for (int read = from.read(piece); read >= 0; read = from.read(piece)) {
        to.write(piece, 0, read);
        to.flush();
      }
    } catch (IOException closed) {
      // The browser or the manager has left. The other side notices, because the receiver is closed.
    }
  }
}
