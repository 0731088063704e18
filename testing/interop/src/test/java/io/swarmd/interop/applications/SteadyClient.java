package io.swarmd.interop.applications;

import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Requests some URLs up to five times a second, each time on a new connection. */
public final class SteadyClient implements AutoCloseable {

  private static final Path PROGRAM =
      Checkout.file("testing/interop/src/test/resources/io/swarmd/interop/applications/steady.py");
  private static final String OK = "200 ";

  private final Path log;
  private final Daemon daemon;

  /** Returns after the first response. */
  SteadyClient(Machine machine, Path log, String host, List<String> urls) {
    List<String> command = new ArrayList<>(List.of("/usr/bin/python3", PROGRAM.toString(), host));
    command.addAll(urls);
    this.log = log;
    this.daemon = machine.daemon(log, command);
    await("the first response").atMost(Swarm.PATIENCE).until(() -> Files.size(log) > 0);
  }

  /** Stops the client, and returns the requests that did not get status 200. */
  public List<String> failures() throws IOException {
    return finishedRequests().stream().filter(line -> !line.startsWith(OK)).toList();
  }

  /** Stops the client, and returns the releases that responded with status 200, in the order of their first responses. */
  public List<String> releases() throws IOException {
    return finishedRequests().stream().filter(line -> line.startsWith(OK)).map(line -> line.split(" ")[1]).distinct().toList();
  }

  /** Waits until the client has had a page of this release. */
  public void awaitRelease(String release) {
    await("the client gets release " + release).atMost(Swarm.PATIENCE)
        .until(() -> Files.readAllLines(log).stream().anyMatch(line -> line.startsWith(OK + release + " ")));
  }

  private List<String> finishedRequests() throws IOException {
    daemon.stop();
    return Files.readAllLines(log);
  }

  @Override
  public void close() {
    daemon.kill();
  }
}
