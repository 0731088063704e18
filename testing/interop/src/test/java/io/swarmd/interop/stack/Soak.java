package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.stack.Load.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Clients request the page of a shop during random faults. Each failed request must be explained by a fault. {@code
 * -Dshop.minutes} sets the duration, {@code -Dshop.seed} the seed.
 */
public final class Soak {

  private final Duration time = Duration.ofMinutes(Integer.getInteger("shop.minutes", 15));
  private final Random random = new Random(Long.getLong("shop.seed", 1));
  private final Shop shop;
  private final int perSecond;
  private final List<RandomFault> troubles;

  /** @param perSecond requests per second */
  public Soak(Shop shop, int perSecond, List<RandomFault> troubles) {
    this.shop = shop;
    this.perSecond = perSecond;
    this.troubles = List.copyOf(troubles);
  }

  public void run() {
    shop.deploy("1");
    shop.awaitOpen();
    MachineSwarm machines = shop.machines();
    List<String> hosts = machines.nodes().stream().map(node -> machines.ipv4(node.machine())).toList();
    try (Load load = new Load(machines.client(), machines.directory(), perSecond, hosts)) {
      List<ExplainedFault> incidents = injectFaults(load);
      List<Request> requests = load.end();
      List<Request> failed = requests.stream().filter(Request::failed).toList();
      incidents.forEach(incident -> System.out.printf("%-32s %6d ms  %d requests failed%n", incident.what(),
          Duration.between(incident.begin(), incident.end()).toMillis(), failed.stream().filter(incident::explains).count()));
      System.out.println(requests.size() + " requests, " + failed.size() + " failed");
      assertThat(failed).filteredOn(request -> incidents.stream().noneMatch(incident -> incident.explains(request))).isEmpty();
    }
  }

  private List<ExplainedFault> injectFaults(Load load) {
    List<ExplainedFault> incidents = new ArrayList<>();
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end) {
      RandomFault trouble = troubles.get(random.nextInt(troubles.size()));
      int before = load.ended().size();
      incidents.addAll(trouble.inject(shop, random));
      int after = load.ended().size();
      System.out.println(trouble + ": " + (after - before) + " requests meanwhile");
      await("more answers").atMost(Swarm.PATIENCE).until(() -> load.ended().size() > after + perSecond);
    }
    return incidents;
  }
}
