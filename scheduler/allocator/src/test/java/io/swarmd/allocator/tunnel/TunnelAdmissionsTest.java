package io.swarmd.allocator.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Node;
import io.swarmd.api.v1.TunnelAdmission;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.store.Outcome;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TunnelAdmissionsTest {

  private static final Subnet RANGE = Subnet.parse("100.64.0.0/10").orElseThrow();

  private LoopOnState cluster = new LoopOnState(new TunnelAdmissions()).start();

  private static ByteString key(int fill) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) fill);
    return ByteString.copyFrom(bytes);
  }

  private static Node node(String id, ByteString key) {
    Node.Builder node = Node.newBuilder().setId(id);
    node.getDescriptionBuilder().setHostname("host-" + id).setTunnel(TunnelReport.newBuilder().setPublicKey(key).setPort(51820));
    return node.build();
  }

  /** The node reports this key, or no tunnel when the key is empty. */
  private LoopOnState report(String id, ByteString key) {
    Node.Builder node = cluster.get(Table.NODE, id).toBuilder();
    if (key.isEmpty()) {
      node.getDescriptionBuilder().clearTunnel();
    } else {
      node.getDescriptionBuilder().getTunnelBuilder().setPublicKey(key);
    }
    return cluster.put(Table.NODE, node.build());
  }

  private TunnelAdmission of(String id) {
    return cluster.get(Table.NODE, id).getTunnel();
  }

  @Test
  void aNodeWithAKeyGetsAnAddressOfItsOwn() {
    cluster.put(Table.NODE, node("a", key(1)), node("b", key(2)), Node.newBuilder().setId("without").build()).settle();
    assertThat(of("a").getPublicKey()).isEqualTo(key(1));
    assertThat(of("a").getAddress()).isNotEqualTo(of("b").getAddress());
    assertThat(RANGE.contains(IpAddress.parse(of("a").getAddress()).orElseThrow())).isTrue();
    assertThat(cluster.get(Table.NODE, "without").hasTunnel()).isFalse();
    assertThat(cluster.unitsWritten()).isEqualTo(2);
  }

  @Test
  @Tag("encrypted-networks-16")
  void duplicateKeyIsRejectedUntilOwnerIsRemoved() {
    cluster.put(Table.NODE, node("a", key(1)), node("b", key(2))).settle();
    String address = of("b").getAddress();
    report("b", key(1)).settle();
    assertThat(of("a").getPublicKey()).isEqualTo(key(1));
    assertThat(of("b")).isEqualTo(
        TunnelAdmission.newBuilder().setAddress(address).setRefusal("node host-a has the same WireGuard key").build());

    cluster.delete(Table.NODE, "a").settle();
    assertThat(of("b")).isEqualTo(TunnelAdmission.newBuilder().setAddress(address).setPublicKey(key(1)).build());
  }

  @Test
  @Tag("encrypted-networks-16")
  void admitsFirstOfTwoConcurrentNodesWithSameKey() {
    cluster.put(Table.NODE, node("a", key(1)), node("b", key(1))).settle();
    assertThat(of("a").getPublicKey()).isEqualTo(key(1));
    assertThat(of("b").getPublicKey()).isEmpty();
    assertThat(of("b").getAddress()).isEmpty();
    report("a", key(3)).settle();
    assertThat(of("b").getPublicKey()).isEqualTo(key(1));
  }

  @Test
  void nodesMayExchangeTheirKeys() {
    cluster.put(Table.NODE, node("a", key(1)), node("b", key(2))).settle();
    Node a = cluster.get(Table.NODE, "a");
    Node b = cluster.get(Table.NODE, "b");
    cluster.put(Table.NODE, a.toBuilder().setDescription(b.getDescription()).build(),
        b.toBuilder().setDescription(a.getDescription()).build()).settle();
    assertThat(of("a").getPublicKey()).isEqualTo(key(2));
    assertThat(of("b").getPublicKey()).isEqualTo(key(1));
  }

  @ParameterizedTest
  @CsvSource({"32, its WireGuard key is all zeros", "31, its WireGuard key has 31 bytes instead of 32",
      "0, its WireGuard key has 0 bytes instead of 32"})
  @Tag("encrypted-networks-17")
  void invalidKeyIsRejectedAndReplacesPreviousKey(int length, String refusal) {
    cluster.put(Table.NODE, node("a", key(1))).settle();
    Node.Builder invalid = cluster.get(Table.NODE, "a").toBuilder();
    invalid.getDescriptionBuilder().getTunnelBuilder().setPublicKey(ByteString.copyFrom(new byte[length]));
    cluster.put(Table.NODE, invalid.build()).settle();
    assertThat(of("a").getPublicKey()).isEmpty();
    assertThat(of("a").getRefusal()).isEqualTo(refusal);
    report("a", key(2)).settle();
    assertThat(of("a").getPublicKey()).isEqualTo(key(2));
    assertThat(of("a").getRefusal()).isEmpty();
  }

  @Test
  void theAddressStaysWithTheNode() {
    cluster.put(Table.NODE, node("a", key(1))).settle();
    TunnelAdmission first = of("a");
    report("a", ByteString.EMPTY).settle();
    assertThat(of("a")).isEqualTo(first.toBuilder().clearPublicKey().build());
    cluster = new LoopOnState(new TunnelAdmissions(), cluster.state()).start().settle();
    report("a", key(2)).settle();
    assertThat(of("a")).isEqualTo(first.toBuilder().setPublicKey(key(2)).build());
  }

  /** These two ids map to the same address. */
  @Test
  void anAddressInAWriteThatFailedIsNotGivenToAnotherNode() {
    assertThat("Aa".hashCode()).isEqualTo("BB".hashCode());
    cluster.put(Table.NODE, node("Aa", key(1)));
    cluster.failNext(new Outcome.Unknown("no answer"));
    cluster.put(Table.NODE, node("BB", key(2))).settle();
    cluster.pass(Duration.ofSeconds(1)).settle();
    assertThat(of("Aa").getPublicKey()).isEqualTo(key(1));
    assertThat(of("Aa").getAddress()).isNotEqualTo(of("BB").getAddress());
  }

  @Test
  void aNewNodeDoesNotGetTheAddressOfARemovedOne() {
    cluster.put(Table.NODE, node("a", key(1))).settle();
    String address = of("a").getAddress();
    cluster.delete(Table.NODE, "a");
    cluster = new LoopOnState(new TunnelAdmissions(), cluster.state()).start();
    cluster.put(Table.NODE, node("b", key(2))).settle();
    assertThat(of("b").getAddress()).isNotEqualTo(address);
  }

  @Test
  void duplicateAddressIsReassigned() {
    cluster.put(Table.NODE, node("a", key(1)), node("b", key(2))).settle();
    Node copy = cluster.get(Table.NODE, "b").toBuilder().setTunnel(of("a").toBuilder().setPublicKey(key(2))).build();
    cluster.put(Table.NODE, copy);
    cluster = new LoopOnState(new TunnelAdmissions(), cluster.state()).start().settle();
    assertThat(of("a").getAddress()).isNotEqualTo(of("b").getAddress());
  }

  @Test
  void aChangeCostsTheSameInALargeSwarm() {
    cluster.put(Table.NODE, IntStream.rangeClosed(1, 100).mapToObj(i -> node("n" + i, key(i))).toArray(Node[]::new)).settle();
    assertThat(cluster.unitsWritten()).isEqualTo(100);
    report("n7", key(101));
    assertThat(cluster.proposed()).hasSize(1);
  }
}
