package io.swarmd.interop.applications;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** One server whose Engine has the images of the applications, and a machine for clients. Tests can share it concurrently. */
public final class ApplicationServer implements AutoCloseable {

  private final AtomicInteger lastPort = new AtomicInteger(8080);
  private final MachineSwarm machines;

  public ApplicationServer() throws IOException {
    machines = MachineSwarm.builder().managers(1).executor(TaskExecutor.containers()).start();
    try {
      ApplicationImages.loadInto(engine());
    } catch (RuntimeException | Error failure) {
      machines.close();
      throw failure;
    }
  }

  /** Prepares a stack with its own port and host name, without deploying it. */
  public Site site(Application application, String stack) throws IOException {
    Path directory = Files.createDirectory(machines.directory().resolve("stack-" + stack));
    return new Site(this, application, stack, lastPort.incrementAndGet(), directory);
  }

  public Swarm swarm() {
    return server().swarm();
  }

  public Engine engine() {
    return machines.engineOf(server());
  }

  public Machine client() {
    return machines.client();
  }

  /** The server's address. */
  public String address() {
    return machines.ipv4(server().machine());
  }

  private Swarmd server() {
    return machines.nodes().getFirst();
  }

  @Override
  public void close() throws IOException {
    machines.close();
  }
}
