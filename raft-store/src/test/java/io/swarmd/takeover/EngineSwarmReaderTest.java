package io.swarmd.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSnapshot;
import io.swarmd.api.RaftMember;
import io.swarmd.api.Secret;
import io.swarmd.api.Snapshot;
import io.swarmd.api.StoreActionKind;
import io.swarmd.api.StoreSnapshot;
import io.swarmd.api.raftpb.ConfChangeType;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.store.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which entries of an Engine's log count, with logs written for the test. */
class EngineSwarmReaderTest {

  private static final Cluster CLUSTER = Cluster.newBuilder().setId("thecluster").build();
  private static final KnownManager SELF = new KnownManager("self", "198.51.100.2:2377");
  private static final KnownManager OTHER = new KnownManager("other", "198.51.100.3:2377");
  private static final int SECTOR = 512;

  @TempDir
  private Path base;
  private EngineFiles files;

  @BeforeEach
  void createSwarm() {
    files = new EngineFiles(base.resolve("swarm"), CLUSTER.getId(), SELF).create(CLUSTER);
  }

  private static Secret secret(String id) {
    return secret(id, "");
  }

  private static Secret secret(String id, String value) {
    Secret.Builder secret = Secret.newBuilder().setId(id);
    secret.getSpecBuilder().setData(ByteString.copyFromUtf8(value));
    return secret.build();
  }

  private EngineSwarm read() {
    return EngineSwarmReader.read(files.directory(), Optional.empty());
  }

  private List<String> secrets() {
    return secrets(read());
  }

  private static List<String> secrets(EngineSwarm swarm) {
    return swarm.objects().stream().filter(stored -> stored.table() == Table.SECRET)
        .map(stored -> (Secret) stored.object())
        .map(secret -> secret.getId() + secret.getSpec().getData().toStringUtf8()).toList();
  }

  @Test
  void aYoungSwarmIsInItsLogAlone() {
    files.create(secret("b")).create(secret("a")).create(secret("gone")).remove(secret("gone"))
        .append(files.last() + 1, StoreActionKind.STORE_ACTION_UPDATE, secret("b", "=new")).commit(files.last());
    EngineSwarm swarm = read();
    assertThat(secrets(swarm)).containsExactly("a", "b=new");
    assertThat(swarm.cluster()).isEqualTo(CLUSTER);
    assertThat(swarm.version()).isEqualTo(files.last());
    assertThat(swarm.self()).isEqualTo(SELF);
    assertThat(swarm.others()).isEmpty();
    assertThat(swarm.state()).isEqualTo(new EngineSwarm.State(Optional.empty(), false, 0));
  }

  @Test
  @Tag("takeover-2")
  void replaysOnlyEntriesAfterSnapshot() {
    files.create(secret("before")).changeDataKey();
    files.snapshot(Snapshot.newBuilder()
        .setMembership(ClusterSnapshot.newBuilder().addMembers(RaftMember.newBuilder().setRaftId(7).setNodeId("self")))
        .setStore(StoreSnapshot.newBuilder().addClusters(CLUSTER).addSecrets(secret("noted"))).build());
    files.create(secret("later"));
    assertThat(secrets()).containsExactly("later", "noted");
  }

  @Test
  void incompleteSnapshotFallsBackToPrevious() throws IOException {
    StoreSnapshot state = StoreSnapshot.newBuilder().addClusters(CLUSTER).build();
    files.snapshot(Snapshot.newBuilder().setStore(state).build()).create(secret("later"))
        .snapshot(Snapshot.newBuilder().setStore(state).build());
    Path newest = files.snapshots().getLast();
    Files.write(newest, Arrays.copyOf(Files.readAllBytes(newest), 40));
    assertThat(secrets()).containsExactly("later");
    Files.write(files.snapshots().getFirst(), new byte[9]);
    assertRejected(newest.toString(), "checksum");
  }

  @Test
  @Tag("takeover-4")
  void checksumContinuesAcrossFiles() throws IOException {
    files.create(secret("first")).rollSegment().create(secret("second")).rollSegment().create(secret("third"));
    assertThat(secrets()).containsExactly("first", "second", "third");
    Path middle = files.log().get(1);
    byte[] whole = Files.readAllBytes(middle);
    whole[150] ^= 4;
    Files.write(middle, whole);
    assertRejected(middle.toString(), "at byte ");
    Files.delete(middle);
    assertRejected(files.log().getLast().toString(), "the file before it is missing");
  }

  @Test
  void rejectsTruncatedFileAndSkipsTornLastRecord() throws IOException {
    files.create(secret("whole"));
    int used = files.used();
    files.append(files.last() + 1, StoreActionKind.STORE_ACTION_CREATE, secret("torn", "x".repeat(3 * SECTOR)));
    Path log = files.log().getLast();
    byte[] whole = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(whole, used + SECTOR));
    assertRejected(log.toString(), "at byte " + used);
    int unwritten = (used / SECTOR + 2) * SECTOR;
    Arrays.fill(whole, unwritten, unwritten + SECTOR, (byte) 0);
    Files.write(log, whole);
    EngineSwarm swarm = read();
    assertThat(secrets(swarm)).containsExactly("whole");
    assertThat(swarm.state().unfinished()).isTrue();
  }

  @Test
  @Tag("takeover-6")
  void rewrittenEntryReplacesAllLaterOnes() {
    files.create(secret("stays"));
    long next = files.last() + 1;
    files.append(next, StoreActionKind.STORE_ACTION_CREATE, secret("lost1"))
        .append(next + 1, StoreActionKind.STORE_ACTION_CREATE, secret("lost2"))
        .append(next, StoreActionKind.STORE_ACTION_CREATE, secret("won")).commit(next);
    assertThat(secrets()).containsExactly("stays", "won");
  }

  @Test
  @Tag("takeover-6")
  void uncommittedEntriesApplyOnlyToSoleManager() {
    files.create(secret("confirmed")).append(files.last() + 1, StoreActionKind.STORE_ACTION_CREATE, secret("not"));
    assertThat(secrets()).containsExactly("confirmed", "not");
    files.member(ConfChangeType.ConfChangeAddNode, 8, OTHER)
        .append(files.last() + 1, StoreActionKind.STORE_ACTION_CREATE, secret("open"));
    EngineSwarm swarm = read();
    assertThat(secrets(swarm)).containsExactly("confirmed", "not");
    assertThat(swarm.state().uncommitted()).isEqualTo(1);
    assertThat(swarm.version()).isEqualTo(files.last() - 1);
  }

  @Test
  @Tag("takeover-8")
  void findsOtherManagersInLogAndAgentState() {
    files.member(ConfChangeType.ConfChangeAddNode, 8, OTHER);
    assertThat(read().others()).containsExactly(OTHER);
    files.member(ConfChangeType.ConfChangeRemoveNode, 8, OTHER);
    assertThat(read().others()).isEmpty();
    files.managers(List.of(SELF, OTHER));
    assertThat(read().others()).containsExactly(OTHER);
  }

  @Test
  @Tag("takeover-3")
  void aLockedSwarmOpensWithItsKeyOnly() {
    UnlockKey key = UnlockKey.generate(new SecureRandom());
    files.create(secret("hidden")).lock(Optional.of(key));
    assertThat(secrets(EngineSwarmReader.read(files.directory(), Optional.of(key)))).containsExactly("hidden");
    assertRejected("the swarm is locked: give its key with --unlock-key");
    assertThatThrownBy(() ->
        EngineSwarmReader.read(files.directory(), Optional.of(UnlockKey.generate(new SecureRandom()))))
        .isInstanceOf(TakeOverException.class).hasMessageContaining("with another key than that of --unlock-key");
  }

  @Test
  void rejectsEntriesOfAnotherKey() {
    files.create(secret("old")).changeDataKey().create(secret("new"));
    assertRejected(files.log().getLast().toString(), "does not open with the keys in swarm-node.key");
  }

  private void assertRejected(String... parts) {
    assertThatThrownBy(this::read).isInstanceOf(TakeOverException.class).hasMessageContainingAll(parts)
        .hasMessageNotContaining("\n");
  }
}
