package io.swarmd.agent.docker.data;

import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** A session with the PostgreSQL server of a container, as the superuser of the official image. Calls block. */
final class PsqlSession implements AutoCloseable, TaskConnection.Listener {

  private static final String PSQL = """
      user=${POSTGRES_USER:-${POSTGRES_USER_FILE:+$(cat "$POSTGRES_USER_FILE")}}
      password=${POSTGRES_PASSWORD:-${POSTGRES_PASSWORD_FILE:+$(cat "$POSTGRES_PASSWORD_FILE")}}
      PGPASSWORD=${password:-$PGPASSWORD} PGOPTIONS='-c statement_timeout=0' \
      exec psql -XAtqw -v ON_ERROR_STOP=1 -U "${user:-postgres}" -d postgres""";
  private static final int MAX_OUTPUT_LENGTH = 8192;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  /** A checkpoint may have to write all shared buffers. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private final TaskConnection psql;
  private final StringBuilder output = new StringBuilder();
  private volatile String error = "";
  private volatile boolean hasEnded;

  PsqlSession(Engine engine, String container) throws IOException {
    psql = new ContainerAccess(engine, () -> engine.ask(client -> client.inspectContainerCmd(container).exec()))
        .run(TaskCommand.newBuilder().addAllWords(List.of("sh", "-c", PSQL)).setInput(true).build());
    Thread.ofVirtual().name("psql").start(this::listen);
  }

  private void listen() {
    try {
      psql.listen(this);
    } catch (IOException | InterruptedException | RuntimeException closed) {
      error = String.valueOf(closed.getMessage());
    } finally {
      hasEnded = true;
    }
  }

  /** Runs a query that returns one line. */
  String query(String sql, Cancellation cancellation) throws IOException {
    psql.write((sql + ";\n").getBytes(StandardCharsets.UTF_8));
    for (long began = System.nanoTime(); System.nanoTime() - began < TIMEOUT.toNanos(); cancellation.checkAfter(POLL_INTERVAL)) {
      boolean isLastChance = hasEnded;
      synchronized (output) {
        int end = output.indexOf("\n");
        if (end >= 0) {
          String line = output.substring(0, end);
          output.delete(0, end + 1);
          return line;
        }
      }
      if (isLastChance) {
        throw new IOException("the session with PostgreSQL has ended: " + error.strip());
      }
    }
    throw new IOException("PostgreSQL did not respond within " + TIMEOUT.toMinutes() + " minutes");
  }

  @Override
  public void output(byte[] bytes, int length) throws IOException {
    synchronized (output) {
      if (output.append(new String(bytes, 0, length, StandardCharsets.UTF_8)).length() > MAX_OUTPUT_LENGTH) {
        throw new IOException("psql printed too much");
      }
    }
  }

  @Override
  public void errorOutput(byte[] bytes, int length) {
    error = new String(bytes, 0, length, StandardCharsets.UTF_8);
  }

  /** psql exits at the end of its input. */
  @Override
  public void close() {
    psql.close();
  }
}
