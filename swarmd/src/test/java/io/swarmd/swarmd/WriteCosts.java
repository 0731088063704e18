package io.swarmd.swarmd;

import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;

/** Measures for {@link BudgetsTest} what a manager allocates. It needs a JVM of its own, without the optimizing compiler. */
final class WriteCosts {

  private static final int CREATES = 1000;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private WriteCosts() {}

  /** The argument is an empty directory. */
  public static void main(String... arguments) throws IOException {
    try (LocalSwarm swarm = new LocalSwarm(Path.of(arguments[0]))) {
      swarm.start("m1").ready().join();
      await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
      createServices(swarm, "first");
      long before = allocatedByOtherThreads();
      createServices(swarm, "second");
      BudgetsTest.report("KiB for a create", (allocatedByOtherThreads() - before) / CREATES >> 10);
    }
    System.exit(0);
  }

  /** Without the client, and without the history, whose samples depend on how long the writes take. */
  private static long allocatedByOtherThreads() {
    long ofHistory = Thread.getAllStackTraces().keySet().stream().filter(thread -> thread.getName().equals("history"))
        .mapToLong(thread -> THREADS.getThreadAllocatedBytes(thread.threadId())).sum();
    return THREADS.getTotalThreadAllocatedBytes() - THREADS.getCurrentThreadAllocatedBytes() - ofHistory;
  }

  private static void createServices(LocalSwarm swarm, String prefix) {
    for (int number = 0; number < CREATES; number++) {
      ServiceSpec spec = ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(prefix + number))
          .setReplicated(ReplicatedService.getDefaultInstance())
          .setTask(TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().setImage("host"))).build();
      swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(spec).build());
    }
  }
}
