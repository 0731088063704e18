package io.swarmd.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.raftstore.inspection.LogEntries;
import io.swarmd.raftstore.state.FileTrees;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("longer")
class SalvagedStoreTest {
  @TempDir Path root;

  @Test
  void aDamagedEntryIsALossOnlyIfNoStateCoversIt() throws Exception {
    try (TestCluster cluster = new TestCluster(root).start(1)) {
      TestNode node = cluster.leader();
      Path snapshots = RaftNode.snapshotDirectory(node.directory, TestNode.CLUSTER);
      cluster.put("a", "x".repeat(3_000));
      cluster.put("b", "1");
      cluster.put("c", "1");
      node.close();
      Path current = snapshots.resolveSibling("current");
      byte[] segment = Files.readAllBytes(current.resolve("log_inprogress_0"));
      segment[1_000] ^= 1;
      Files.write(current.resolve("log_inprogress_0"), segment);

      List<Long> found = new ArrayList<>();
      LogEntries.Extent extent = LogEntries.readIntact(current, entry -> found.add(entry.getIndex()));
      assertThat(found).containsExactly(0L, 2L, 3L);
      assertThat(extent).isEqualTo(new LogEntries.Extent(3, false));
      assertThat(new SalvagedStore(node.directory, TestNode.CLUSTER, cluster.keys).loss()).isEmpty();

      FileTrees.delete(node.directory.resolve("state"));
      assertThat(new SalvagedStore(node.directory, TestNode.CLUSTER, cluster.keys).loss())
          .contains("entries 1 to 3 of the Raft log");
    }
  }
}
