package io.swarmd.agent.docker.data;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The program that ends a backup's pause at its limit, or as soon as the daemon dies. It asks the Engine, because an Engine whose
 * containers are thawed behind its back shows them as paused for ever. It uses only the JDK, to start quickly and stay small.
 *
 * @param list exists until a daemon has seen that none of the containers is paused
 */
record PauseGuard(Path engineSocket, Path list, Duration limit, List<String> containers) {

  /** Printed once nothing that it needs can be missing. The daemon then sends one byte, which starts the limit. */
  static final String READY = "ready";

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  /** The Engine may still carry out a request to pause that the daemon sent before it died. */
  private static final int QUIET_ROUNDS = 6;
  private static final String PAUSED = "/containers/json?filters=%7B%22status%22%3A%5B%22paused%22%5D%7D";

  List<String> arguments() {
    List<String> arguments = new ArrayList<>(List.of(engineSocket.toString(), list.toString(), Long.toString(limit.toNanos())));
    arguments.addAll(containers);
    return arguments;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    new PauseGuard(Path.of(arguments[0]), Path.of(arguments[1]), Duration.ofNanos(Long.parseLong(arguments[2])),
        List.of(arguments).subList(3, arguments.length)).run();
  }

  private void run() throws IOException, InterruptedException {
    // The guard of a killed daemon must have finished, or it would end the next daemon's pause unnoticed.
    try (FileChannel file = FileChannel.open(Path.of(list + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = file.lock()) {
      call("GET", "/_ping");
      System.out.println(READY);
      if (System.in.read() < 0) {
        return;
      }
      Thread daemon = Thread.ofPlatform().daemon().start(PauseGuard::awaitEndOfInput);
      daemon.join(limit);
      int quietRounds = 0;
      do {
        boolean isQuiet = !daemon.isAlive();
        quietRounds = unpauseAll() && isQuiet ? quietRounds + 1 : 0;
        Thread.sleep(RETRY_DELAY);
      } while (quietRounds < QUIET_ROUNDS && Files.exists(list));
    }
  }

  private static void awaitEndOfInput() {
    try {
      System.in.readAllBytes();
    } catch (IOException closed) {
      // The daemon is gone as well.
    }
  }

  /** Returns whether the Engine confirms that none is paused. */
  private boolean unpauseAll() throws InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      threads.invokeAll(containers.stream().<Callable<String>>map(id -> () -> call("POST", "/containers/" + id + "/unpause"))
          .toList(), CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      Future<Boolean> running = threads.invokeAll(List.<Callable<Boolean>>of(this::noneIsPaused), CALL_TIMEOUT.toSeconds(),
          TimeUnit.SECONDS).getFirst();
      return running.state() == Future.State.SUCCESS && running.resultNow();
    }
  }

  private boolean noneIsPaused() throws IOException {
    String response = call("GET", PAUSED);
    return response.startsWith(" 200", "HTTP/1.0".length())
        && containers.stream().noneMatch(id -> response.contains("\"Id\":\"" + id + "\""));
  }

  /** Returns the whole response. In HTTP/1.0 it has no chunks, and ends with the connection. */
  private String call(String method, String path) throws IOException {
    try (SocketChannel engine = SocketChannel.open(UnixDomainSocketAddress.of(engineSocket))) {
      String request = method + " " + path + " HTTP/1.0\r\nHost: engine\r\nContent-Length: 0\r\n\r\n";
      engine.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
      return new String(Channels.newInputStream(engine).readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
