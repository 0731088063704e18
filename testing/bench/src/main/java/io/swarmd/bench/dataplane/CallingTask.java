package io.swarmd.bench.dataplane;

import io.swarmd.bench.cluster.BenchFailure;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Runs the program {@link Caller} as a process in the namespace of a task. */
final class CallingTask implements AutoCloseable {

  private final Process process;
  private final PrintStream requests;
  private final BufferedReader results;

  CallingTask(NetworkNamespace namespace) throws IOException {
    String java = ProcessHandle.current().info().command().orElse("java");
    process = new ProcessBuilder("nsenter", "--net=" + namespace.path(), java, "-XX:+UseSerialGC",
        "-cp", System.getProperty("java.class.path"), Caller.class.getName())
        .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    requests = new PrintStream(process.getOutputStream(), true, StandardCharsets.US_ASCII);
    results = process.inputReader(StandardCharsets.US_ASCII);
  }

  /** Bytes per second over one connection to the first address. */
  double stream(List<String> addresses, int millis) {
    return measure("stream", addresses, millis);
  }

  /** Connections per second, to all addresses in turn. */
  double connections(List<String> addresses, int millis) {
    return measure("connections", addresses, millis);
  }

  private double measure(String kind, List<String> addresses, int millis) {
    requests.println(kind + " " + millis + " " + String.join(",", addresses));
    try {
      String figure = results.readLine();
      if (figure == null) {
        throw new BenchFailure("the calling task has ended");
      }
      return Double.parseDouble(figure);
    } catch (IOException broken) {
      throw new BenchFailure("the calling task does not answer", broken);
    }
  }

  @Override
  public void close() {
    requests.close();
    process.destroyForcibly();
  }

  /**
   * The program that runs in the namespace of the calling task. Each input line requests a measurement: {@code
   * stream|connections MILLISECONDS ADDRESS,ADDRESS...}. Each output line is a figure per second.
   */
  static final class Caller {

    private static final int CLIENTS = 16;
    private static final int BUFFER_BYTES = 1 << 17;
    private static final double NANOS_PER_SECOND = 1e9;

    private Caller() {}

    public static void main(String[] arguments) throws Exception {
      try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS); Scanner requests = new Scanner(System.in)) {
        while (requests.hasNext()) {
          String kind = requests.next();
          long nanos = requests.nextLong() * 1_000_000;
          List<InetSocketAddress> servers = List.of(requests.next().split(",")).stream()
              .map(address -> new InetSocketAddress(address, Server.PORT)).toList();
          System.out.println(kind.equals("stream") ? stream(servers.getFirst(), nanos) : connections(clients, servers, nanos));
        }
      }
    }

    /** Bytes per second over one connection, counted once all have been read. */
    private static double stream(InetSocketAddress server, long nanos) throws IOException {
      ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
      try (SocketChannel channel = SocketChannel.open(server)) {
        long bytes = 0;
        long began = System.nanoTime();
        while (System.nanoTime() - began < nanos) {
          bytes += channel.write(buffer.clear());
        }
        channel.shutdownOutput();
        channel.read(buffer.clear());
        return bytes / ((System.nanoTime() - began) / NANOS_PER_SECOND);
      }
    }

    /** Connections per second of several concurrent clients. Each connection exchanges one byte. */
    private static double connections(ExecutorService clients, List<InetSocketAddress> servers, long nanos)
        throws InterruptedException, ExecutionException {
      long began = System.nanoTime();
      List<Callable<Integer>> work = IntStream.range(0, CLIENTS)
          .<Callable<Integer>>mapToObj(client -> () -> connect(servers, client, began + nanos)).toList();
      int made = 0;
      for (Future<Integer> client : clients.invokeAll(work)) {
        made += client.get();
      }
      return made / ((System.nanoTime() - began) / NANOS_PER_SECOND);
    }

    private static int connect(List<InetSocketAddress> servers, int first, long end) throws IOException {
      ByteBuffer one = ByteBuffer.allocateDirect(1);
      int made = 0;
      while (System.nanoTime() < end) {
        try (SocketChannel channel = SocketChannel.open(servers.get((first + made) % servers.size()))) {
          channel.write(one.clear());
          channel.read(one.clear());
          made++;
        }
      }
      return made;
    }
  }
}
