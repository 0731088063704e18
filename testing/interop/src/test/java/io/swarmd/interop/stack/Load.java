package io.swarmd.interop.stack;

import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that request the page at a fixed rate from each machine in turn, without waiting for earlier answers. Records every
 * request.
 */
public final class Load implements AutoCloseable {

  private static final int LINE_PARTS = 4;

  private final int perSecond;
  private final Path answers;
  private final Daemon clients;

  /**
   * A request.
   *
   * @param due when it was to be sent
   * @param millis until the complete answer or the timeout
   * @param outcome {@code ok} or the error
   */
  public record Request(Instant due, long millis, String host, String outcome) {

    static Request parse(String line) {
      String[] parts = line.split(" ", LINE_PARTS);
      return new Request(Instant.ofEpochMilli(Long.parseLong(parts[0])), Long.parseLong(parts[1]), parts[2], parts[3]);
    }

    public boolean failed() {
      return !outcome.equals("ok");
    }
  }

  /** @param directory for a file with the answers */
  public Load(Machine client, Path directory, int perSecond, List<String> hosts) {
    this.perSecond = perSecond;
    this.answers = directory.resolve("answers" + System.nanoTime());
    List<String> command = new ArrayList<>(List.of("/usr/bin/python3", Shop.file("client.py").toString(),
        Integer.toString(perSecond)));
    command.addAll(hosts);
    this.clients = client.daemon(answers, command);
  }

  /** The finished requests, in the order in which they ended. */
  public List<Request> ended() {
    try {
      String written = Files.readString(answers);
      return written.substring(0, written.lastIndexOf('\n') + 1).lines().map(Request::parse).toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Waits for the requests of another second, so that effects become visible. */
  public void listen() {
    int before = ended().size();
    await("more answers").atMost(Swarm.PATIENCE).until(() -> ended().size() > before + perSecond);
  }

  /** Waits until all requests sent so far are finished. */
  void settle() {
    listen();
    Instant now = Instant.now();
    await("all answers").atMost(Swarm.PATIENCE).until(() -> {
      List<Instant> asked = ended().stream().map(Request::due).filter(due -> due.isBefore(now)).sorted().toList();
      return asked.size() >= Duration.between(asked.getFirst(), now).toMillis() * perSecond / 1000;
    });
  }

  /** Stops sending and waits for the remaining answers. */
  public List<Request> end() {
    clients.stop();
    return ended();
  }

  @Override
  public void close() {
    clients.kill();
  }
}
