package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.fault.Fault;
import io.swarmd.faults.fault.NetworkFaults;
import io.swarmd.faults.fault.ProcessFaults;
import io.swarmd.faults.volume.NodeFault;
import io.swarmd.faults.volume.StorageNode;
import io.swarmd.faults.volume.VolumeRun;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tasks write to cluster volumes while managers, nodes and CSI plugins fail at random. No acknowledged line may be lost, and
 * no volume may have two writers. Run with {@code -Dgroups=soak -DexcludedGroups=}; the properties
 * {@code faults.minutes} and {@code faults.seed} override those of the pom.
 */
@Tag("soak")
@Needs({Tools.ROOT, "ip", "nft", "nsenter", "unshare", "bash", "mount", "python3"})
class VolumesSoakTest {

  private static final List<Fault> MANAGER_FAULTS = List.of(
      ProcessFaults.LEADER_KILLED, ProcessFaults.FOLLOWER_KILLED, ProcessFaults.ALL_KILLED, ProcessFaults.LEADER_PAUSED,
      NetworkFaults.LEADER_UNPLUGGED, NetworkFaults.LEADER_DEAF, NetworkFaults.LEADER_MUTE, NetworkFaults.LINK_CUT);
  /** Managers declare a node lost within this time. */
  private static final int MAX_SECONDS = 30;

  private final RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(Long.getLong("faults.seed"));

  @Test
  void volumesKeepEveryLineAndHaveOneWriterAtATime() throws IOException {
    try (VolumeRun run = VolumeRun.start(Path.of("target", "faults", "volumes").toAbsolutePath())) {
      long end = System.nanoTime() + Duration.ofMinutes(Long.getLong("faults.minutes")).toNanos();
      List<NodeFault> ofNodes = new ArrayList<>(NodeFault.ALL);
      ofNodes.add(new NodeFault("node drained", node -> run.drain(node, true), node -> run.drain(node, false)));
      while (System.nanoTime() < end) {
        System.out.println(inject(run, ofNodes.get(random.nextInt(ofNodes.size()))));
        assertThat(run.violations().stream().limit(FaultRun.MAX_REPORTED)).isEmpty();
      }
      run.awaitProgress();
      System.out.println("seed " + Long.getLong("faults.seed") + ": " + run.summary());
      assertThat(run.removeServices()).isEmpty();
      assertThat(run.violations()).isEmpty();
      run.removeVolumes();
    }
  }

  /** Every other time, the next fault comes before all services have recovered. */
  private String inject(VolumeRun run, NodeFault fault) {
    StorageNode node = run.nodes().get(random.nextInt(run.nodes().size()));
    Duration lasts = Duration.ofSeconds(random.nextInt(1, MAX_SECONDS));
    String what = fault.name() + " (" + node.name() + ", " + lasts.toSeconds() + " s)";
    fault.begin().accept(node);
    if (random.nextBoolean()) {
      what += ", all tasks replaced";
      run.replaceTasks();
    }
    if (random.nextBoolean()) {
      Fault another = MANAGER_FAULTS.get(random.nextInt(MANAGER_FAULTS.size()));
      what += ", " + another;
      another.course().run(run.managers(), random);
    }
    Polling.letLast(lasts);
    fault.repair().accept(node);
    if (random.nextBoolean()) {
      return what;
    }
    long repaired = System.nanoTime();
    run.awaitProgress();
    return String.format(Locale.ROOT, "%s: all go on after %.1f s", what, (System.nanoTime() - repaired) / 1e9);
  }
}
