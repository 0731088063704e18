package io.swarmd.network;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.service.Stack;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.vip.VirtualIps;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pre-created network namespaces for the next processes. They suit processes in the same networks as the latest ones, for which
 * most of the kernel's slow work is the same. The namespaces have no name, so the kernel removes them when this process ends for
 * any reason. Methods block. Not thread-safe: runs on one loop.
 */
final class NamespacePool {

  /** Namespaces are created after this time without new tasks, so that they delay none. */
  static final Duration IDLE_DELAY = Duration.ofSeconds(1);

  /** A shorter delay once the latest task runs: its start no longer needs the processor, and the next task may follow soon. */
  static final Duration RUNNING_DELAY = Duration.ofMillis(5);

  /** The maximum number of task kinds, with one namespace each. */
  static final int MAX_KINDS = 2;

  private static final Logger log = LoggerFactory.getLogger(NamespacePool.class);

  /** Tasks that can use the same pre-created namespace. */
  private record Kind(List<String> networkIds, boolean published, String stack) {

    static Kind of(Task task) {
      return new Kind(task.getNetworksList().stream().map(attachment -> attachment.getNetwork().getId()).toList(),
          task.getEndpoint().getPortsCount() > 0, Stack.of(task.getServiceAnnotations()));
    }
  }

  /**
   * A pre-created namespace without a task.
   *
   * @param id also names its interfaces in the namespaces of the overlay networks
   * @param overlayCount the number of overlay networks that it is connected to
   */
  private record PooledNamespace(String id, NetworkNamespace namespace, int overlayCount) {}

  private final Environment environment;
  private final EventLoop loop;
  private final Kernel kernel;
  private final Overlays overlays;
  private final VirtualIps virtualIps;
  private final NetworkServices helpers;
  /** The latest task of each kind, with the latest kind at the end. */
  private final SequencedMap<Kind, Task> latest = new LinkedHashMap<>();
  private final Map<Kind, PooledNamespace> ready = new HashMap<>();
  private Optional<Timer> timer = Optional.empty();

  NamespacePool(Environment environment, EventLoop loop, Kernel kernel, Overlays overlays, VirtualIps virtualIps,
      NetworkServices helpers) {
    this.environment = environment;
    this.loop = loop;
    this.kernel = kernel;
    this.overlays = overlays;
    this.virtualIps = virtualIps;
    this.helpers = helpers;
  }

  /** Assigns a pre-created namespace to a task and names it. Returns empty when none suits the task. */
  Optional<NetworkNamespace> take(Task task, String name, String port) {
    PooledNamespace spare = ready.remove(Kind.of(task));
    if (spare == null) {
      return Optional.empty();
    }
    try {
      RequiredNetworks.overlays(task).forEach(place -> overlays.getOrCreate(place.getNetwork()).admit(spare.id(), port));
      kernel.name(spare.namespace(), name);
      return Optional.of(spare.namespace());
    } catch (RuntimeException outdated) {
      log.debug("recreating the network of task {}: {}", task.getId(), outdated.getMessage());
      drop(spare);
      return Optional.empty();
    }
  }

  /** Plans namespaces for tasks like this one, which has just started. */
  void planFor(Task task) {
    latest.putLast(Kind.of(task), task);
    if (latest.size() > MAX_KINDS) {
      latest.pollFirstEntry();
    }
    prepareAfter(IDLE_DELAY);
  }

  /** Reports that the latest task is now running. */
  void taskRunning() {
    if (timer.isPresent()) {
      prepareAfter(RUNNING_DELAY);
    }
  }

  private void prepareAfter(Duration pause) {
    timer.ifPresent(Timer::cancel);
    timer = Optional.of(loop.schedule(pause, this::prepare));
  }

  /** Creates the namespaces in separate steps, so that a new task waits for one of them at most. */
  private void prepare() {
    timer = Optional.empty();
    dropOthers();
    latest.forEach((kind, task) -> loop.execute(() -> {
      if (latest.containsKey(kind) && !ready.containsKey(kind)
          && RequiredNetworks.overlayIds(task).stream().allMatch(overlays::has)) {
        create(kind, task);
      }
    }));
  }

  private void create(Kind kind, Task template) {
    String id = "spare%08x".formatted(environment.random().nextInt());
    List<NetworkAttachment> overlayCount = RequiredNetworks.overlays(template);
    PooledNamespace spare = new PooledNamespace(id, kernel.createAnonymous(OpenTasks.SETTINGS), overlayCount.size());
    try {
      for (int number = 0; number < overlayCount.size(); number++) {
        overlays.getOrCreate(overlayCount.get(number).getNetwork()).precreate(id, spare.namespace(), OpenTasks.link(number));
      }
      helpers.outside().attach(spare.namespace(), template);
      helpers.names().prepare(spare.namespace());
      virtualIps.add(id, spare.namespace(), RequiredNetworks.overlayIds(template), kind.stack());
      ready.put(kind, spare);
      loop.execute(() -> virtualIps.writeRules(id));
    } catch (RuntimeException rejected) {
      log.debug("cannot pre-create a network for tasks like {}: {}", template.getId(), rejected.getMessage());
      drop(spare);
    }
  }

  /** Keeps only namespaces that suit these tasks. */
  void keepFor(Collection<Task> tasks) {
    latest.keySet().retainAll(tasks.stream().map(Kind::of).collect(Collectors.toSet()));
    dropOthers();
  }

  private void dropOthers() {
    Set.copyOf(ready.keySet()).stream().filter(kind -> !latest.containsKey(kind)).forEach(kind -> drop(ready.remove(kind)));
  }

  /**
   * Deletes interfaces first: the kernel removes a namespace with a delay, and the next task may need the names of their peers.
   */
  private void drop(PooledNamespace spare) {
    virtualIps.remove(spare.id());
    BestEffort.of("remove a pre-created network", () -> {
      helpers.names().abandon(spare.namespace());
      spare.namespace().change(IntStream.range(0, spare.overlayCount()).mapToObj(OpenTasks::link)
          .map(link -> new Link(link, 0, Optional.empty(), Optional.empty())).toList(), List.of());
    });
    spare.namespace().close();
  }

  /** Drops all namespaces. */
  void drop() {
    timer.ifPresent(Timer::cancel);
    keepFor(List.of());
  }
}
