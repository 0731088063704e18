package org.example.reports;

import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.ServiceModeConfig;
import com.github.dockerjava.api.model.ServiceReplicatedModeOptions;
import com.github.dockerjava.api.model.ServiceSpec;
import com.github.dockerjava.api.model.TaskSpec;
import io.swarmd.embed.RunningTask;
import io.swarmd.embed.Swarm;
import io.swarmd.embed.TaskRunner;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Writes reports again and again: each is a service, whose tasks are calls of this class on the nodes of a swarm. */
public final class Reports implements TaskRunner {

  /** Runs until it is interrupted, as a service's tasks do. */
  @Override
  public void run(RunningTask task) throws InterruptedException {
    while (true) {
      task.log(task.node() + " writes the report on " + task.arguments().getFirst());
      TimeUnit.SECONDS.sleep(1);
    }
  }

  /** A service that writes a report on so many nodes at once. */
  public static ServiceSpec on(String subject, int tasks) {
    ContainerSpec report = new ContainerSpec().withImage("report").withArgs(List.of(subject));
    return new ServiceSpec().withName(subject).withTaskTemplate(new TaskSpec().withContainerSpec(report))
        .withMode(new ServiceModeConfig().withReplicated(new ServiceReplicatedModeOptions().withReplicas(tasks)));
  }

  /** Starts a swarm and a report, and leaves them to whoever has a docker command line. */
  public static void main(String[] arguments) throws InterruptedException {
    try (Swarm swarm = Swarm.builder().managers(3).workers(2).runner(new Reports()).start()) {
      swarm.docker().createServiceCmd(on("sales", 5)).exec();
      swarm.awaitService("sales");
      System.out.println("Try: docker -H " + swarm.dockerHost() + " service logs sales");
      Thread.currentThread().join();
    }
  }
}
