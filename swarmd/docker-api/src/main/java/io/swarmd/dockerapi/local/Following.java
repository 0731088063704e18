package io.swarmd.dockerapi.local;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** Passes an endless stream of the Engine to a listener, line by line, until either side or this object is closed. */
public final class Following implements AutoCloseable {

  /** Receives the lines. */
  public interface Listener {

    /** @throws IOException when no more lines are wanted */
    void hear(String line) throws IOException;
  }

  private final Runnable end;
  private final CompletableFuture<Void> done;

  private Following(Runnable end, CompletableFuture<Void> done) {
    this.end = end;
    this.done = done;
  }

  static Following nothing() {
    return new Following(() -> { }, CompletableFuture.completedFuture(null));
  }

  static Following start(EngineExchange exchange, String target, Listener listener) {
    return new Following(exchange::close,
        CompletableFuture.runAsync(() -> read(exchange, target, listener), Thread::startVirtualThread));
  }

  private static void read(EngineExchange opened, String target, Listener listener) {
    try (EngineExchange exchange = opened) {
      exchange.ask("GET", target, LocalEngine.headers(0));
      if (exchange.status() != 200) {
        return;
      }
      BufferedReader lines = new BufferedReader(new InputStreamReader(exchange.body(), StandardCharsets.UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        listener.hear(line);
      }
    } catch (IOException gone) {
      // Either side has closed the stream.
    }
  }

  /** Waits for the end of the stream. */
  public void await() {
    done.join();
  }

  @Override
  public void close() {
    end.run();
  }
}
