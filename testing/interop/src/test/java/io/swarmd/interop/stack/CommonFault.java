package io.swarmd.interop.stack;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Random faults that are possible on all kinds of machines. */
public enum CommonFault implements RandomFault {

  /** A task's process is killed, and its open requests fail. */
  TASK_KILLED {
    @Override
    public List<ExplainedFault> inject(Shop shop, Random random) {
      Task task = shop.task(oneOf(List.of("web", "catalog", "visits", "worker", "store"), random));
      Instant begin = Instant.now();
      shop.node(task).machine().run("kill", "-KILL", Integer.toString(task.getStatus().getContainer().getPid())).orFail();
      await("another task").atMost(Swarm.PATIENCE).ignoreExceptions().until(() ->
          shop.machines().swarm().running(task.getServiceAnnotations().getName()).stream()
              .noneMatch(running -> running.getId().equals(task.getId())));
      shop.awaitOpen();
      return List.of(ExplainedFault.everywhere(task.getServiceAnnotations().getName() + " killed", begin));
    }
  },

  DAEMON_KILLED {
    @Override
    public List<ExplainedFault> inject(Shop shop, Random random) {
      return restart(shop, oneOf(shop.machines().nodes(), random));
    }
  },

  LEADER_KILLED {
    @Override
    public List<ExplainedFault> inject(Shop shop, Random random) {
      return restart(shop, shop.machines().leader());
    }
  },

  POWER_CUT {
    @Override
    public List<ExplainedFault> inject(Shop shop, Random random) {
      MachineSwarm machines = shop.machines();
      Swarmd dying = oneOf(machines.nodes(), random);
      String host = machines.ipv4(dying.machine());
      String name = dying.machine().name();
      Instant begin = Instant.now();
      MachineSwarm.cutPower(dying);
      machines.awaitDown(dying);
      shop.awaitOpen();
      ExplainedFault missed = ExplainedFault.everywhere(name + " without power", begin);
      machines.restorePower(dying);
      machines.awaitReady();
      shop.awaitPage(host);
      return List.of(missed, new ExplainedFault(name + " does not answer", begin, Instant.now(), Optional.of(host)));
    }
  },

  UPDATED {
    @Override
    public List<ExplainedFault> inject(Shop shop, Random random) {
      String release = Integer.toString(random.nextInt(Integer.MAX_VALUE));
      shop.deploy(release);
      shop.awaitRelease(release);
      return List.of();
    }
  };

  /** Nodes that are silent for three heartbeats of 5 s are considered down. */
  private static final Duration MISSED = Duration.ofSeconds(15);

  /** If a daemon is back in time, no request fails. On a busy machine it may take longer. */
  private static List<ExplainedFault> restart(Shop shop, Swarmd node) {
    Instant begin = Instant.now();
    node.kill();
    node.start();
    shop.machines().awaitReady();
    boolean missed = Duration.between(begin, Instant.now()).compareTo(MISSED) > 0;
    shop.awaitOpen();
    return missed ? List.of(ExplainedFault.everywhere(node.machine().name() + " missed", begin)) : List.of();
  }

  private static <T> T oneOf(List<T> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }
}
