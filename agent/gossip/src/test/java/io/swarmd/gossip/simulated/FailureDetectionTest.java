package io.swarmd.gossip.simulated;

import static io.swarmd.gossip.simulated.Tasks.NETWORK;
import static io.swarmd.gossip.simulated.Tasks.tasks;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.gossip.Member;
import io.swarmd.gossip.networkdb.TableAccess;
import io.swarmd.gossip.wire.Message;
import io.swarmd.gossip.wire.Message.Alive;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Detection of live and failed members. */
class FailureDetectionTest {

  private final SimulatedNetwork lan = new SimulatedNetwork(1);

  @Test
  @Tag("gossip-2")
  void enginesJoinAMemberThatStartsLate() {
    SimulatedMember nobody = lan.node(1);
    lan.kill(nobody);
    SimulatedMember engine = lan.engine(2);
    engine.join(nobody);
    lan.run(Duration.ofMinutes(5));

    SimulatedMember manager = lan.start("swarmd-late", 1);

    lan.until(Duration.ofMinutes(2), () -> manager.alive().contains(engine.name) && engine.alive().contains(manager.name));
  }

  @Test
  @Tag("gossip-3")
  void aMemberThatKnowsOnlyTheManagerFindsTheOthers() {
    SimulatedMember manager = lan.node(1);
    SimulatedMember one = lan.engine(2);
    SimulatedMember other = lan.engine(3);
    one.join(manager);
    other.join(manager);

    lan.until(Duration.ofSeconds(5), () -> one.alive().contains(other.name) && other.alive().contains(one.name));
    assertThat(manager.members).filteredOn(Member::engine).extracting(Member::name)
        .containsExactlyInAnyOrder(one.name, other.name);
  }

  @Test
  @Tag("gossip-4")
  void responsiveMembersAreNeverSuspected() {
    SimulatedMember manager = lan.node(1);
    List<SimulatedMember> engines = IntStream.range(2, 8).mapToObj(lan::engine).toList();
    engines.forEach(engine -> engine.join(manager));
    lan.until(Duration.ofSeconds(5), () -> manager.alive().size() == engines.size());
    int calls = manager.calls;

    lan.run(Duration.ofMinutes(10));

    assertThat(manager.alive()).hasSize(engines.size());
    assertThat(manager.calls).isEqualTo(calls);
  }

  @Test
  void anIdleMemberSendsLittle() {
    SimulatedMember manager = lan.node(1);
    IntStream.range(2, 11).mapToObj(lan::engine).forEach(engine -> engine.join(manager));
    lan.run(Duration.ofSeconds(30));
    long before = lan.datagrams;

    lan.run(Duration.ofSeconds(100));

    assertThat(lan.datagrams - before).as("a ping and an answer a second from each of ten").isLessThanOrEqualTo(2010);
  }

  @Test
  @Tag("gossip-7")
  void aPausedMemberIsNotDeclaredDead() {
    SimulatedMember manager = lan.node(1);
    SimulatedMember engine = lan.engine(2);
    SimulatedMember other = lan.engine(3);
    manager.join(engine, other);
    engine.announce(NETWORK, Map.of());
    manager.announce(NETWORK, tasks(3));
    lan.until(Duration.ofSeconds(10), () -> TableAccess.live(engine.member, NETWORK).size() == 6);

    manager.machine.pause();
    lan.run(Duration.ofSeconds(3));
    manager.machine.resume();
    lan.run(Duration.ofSeconds(30));

    assertThat(engine.alive()).contains(manager.name);
    assertThat(manager.alive()).containsExactly(engine.name, other.name);
    assertThat(TableAccess.live(engine.member, NETWORK)).hasSize(6);
  }

  @Test
  @Tag("gossip-8")
  void aReturningMemberHasItsRowsAgain() {
    SimulatedMember manager = lan.node(1);
    SimulatedMember engine = lan.engine(2);
    engine.join(manager);
    manager.join(engine);
    engine.announce(NETWORK, Map.of());
    manager.announce(NETWORK, tasks(3));
    lan.until(Duration.ofSeconds(10), () -> TableAccess.live(engine.member, NETWORK).size() == 6);

    manager.machine.pause();
    lan.run(Duration.ofSeconds(30));
    assertThat(TableAccess.live(engine.member, NETWORK)).isEmpty();
    manager.machine.resume();

    lan.until(Duration.ofSeconds(5), () -> TableAccess.live(engine.member, NETWORK).size() == 6);
  }

  @Test
  @Tag("gossip-9")
  void tcpAloneKeepsAMemberAlive() {
    SimulatedMember manager = lan.node(1);
    SimulatedMember engine = lan.engine(2);
    engine.join(manager);
    lan.until(Duration.ofSeconds(5), () -> manager.alive().contains(engine.name));

    lan.blockUdp(manager);
    lan.run(Duration.ofMinutes(2));

    assertThat(manager.alive()).containsExactly(engine.name);
    assertThat(engine.alive()).containsExactly(manager.name);
  }

  @Test
  @Tag("gossip-25")
  void othersPingForTwoMembersThatAreDisconnected() {
    SimulatedMember manager = lan.node(1);
    SimulatedMember one = lan.engine(2);
    SimulatedMember other = lan.engine(3);
    one.join(manager);
    other.join(manager);
    lan.until(Duration.ofSeconds(5), () -> one.alive().size() == 2 && other.alive().size() == 2);

    lan.cut(one, other);
    lan.run(Duration.ofMinutes(2));

    assertThat(one.alive()).hasSize(2);
    assertThat(other.alive()).hasSize(2);
  }

  @Test
  @Tag("gossip-27")
  void keysRotateWithoutFailures() {
    List<ByteString> keys = IntStream.range(0, 6)
        .mapToObj(number -> ByteString.copyFromUtf8("0123456789abcde" + number)).toList();
    List<SimulatedMember> all = List.of(lan.node(1), lan.node(2), lan.engine(3), lan.engine(4));
    all.forEach(party -> party.keys(lan, ring(keys, 0)));
    all.forEach(party -> party.join(all.getFirst()));
    lan.until(Duration.ofSeconds(5), () -> all.stream().allMatch(party -> party.alive().size() == 3));

    for (int change = 1; change <= 3; change++) {
      for (SimulatedMember party : all) {
        lan.run(Duration.ofSeconds(5));
        party.keys(lan, ring(keys, change));
      }
    }

    assertThat(all).extracting(party -> party.unreadable).containsOnly(0);
    assertThat(all).allMatch(party -> party.alive().size() == 3);
  }

  /** Returns a key ring whose middle key comes first, as it encrypts. */
  private static GossipKeys ring(List<ByteString> keys, int oldest) {
    return new GossipKeys(List.of(keys.get(oldest + 1), keys.get(oldest), keys.get(oldest + 2)));
  }

  @Test
  void anOldNameReplacesNoLiveMember() {
    SimulatedMember manager = lan.node(1);
    SimulatedMember engine = lan.engine(2);
    engine.join(manager);
    lan.until(Duration.ofSeconds(5), () -> manager.alive().contains(engine.name));

    Message past = new Alive("former", engine.address, 9, ByteString.EMPTY, ByteString.EMPTY);
    manager.loop.execute(() -> manager.member.membership().received(engine.address, List.of(past)));
    for (int second = 0; second < 60; second++) {
      lan.run(Duration.ofSeconds(1));
      assertThat(manager.alive()).contains(engine.name);
    }

    assertThat(manager.alive()).containsExactly(engine.name);
  }

  @Test
  void membersThatLeaveAreRemovedAtOnce() {
    SimulatedMember manager = lan.node(1);
    SimulatedMember engine = lan.engine(2);
    engine.join(manager);
    lan.until(Duration.ofSeconds(5), () -> manager.alive().contains(engine.name));

    engine.loop.execute(engine.member::leave);

    lan.until(Duration.ofMillis(500), () -> manager.members.isEmpty());
  }
}
