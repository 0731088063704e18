package io.swarmd.allocator.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class Ipv6PoolTest {

  private static Subnet subnet(String text) {
    return Subnet.parse(text).orElseThrow();
  }

  /** Each step takes the next address, takes a given one, or releases the oldest, in subnets of all sizes and both families. */
  @Property(tries = 300)
  void addressesAreUniqueAndInSubnet(@ForAll @IntRange(min = 1, max = 126) int length, @ForAll boolean ipv4,
      @ForAll @Size(max = 80) List<@IntRange(min = 0, max = 299) Integer> steps) {
    Subnet subnet = ipv4 ? subnet("10.9.8.7/" + (8 + length % 25)) : subnet("fd00:9:8:7:6:5:4:3/" + length);
    AddressPool pool = new AddressPool(subnet, Optional.empty());
    Deque<IpAddress> taken = new ArrayDeque<>();
    for (int step : steps) {
      Optional<IpAddress> got = switch (step % 3) {
        case 0 -> pool.takeNext();
        case 1 -> Optional.of(step % 2 == 0 ? subnet.base().plus(step)
            : new IpAddress(subnet.last().high(), subnet.last().low() - step)).filter(asked -> {
          boolean given = pool.take(asked);
          if (taken.contains(asked) || !subnet.contains(asked)) {
            assertThat(given).isFalse();
          }
          return given;
        });
        default -> {
          Optional.ofNullable(taken.pollFirst()).ifPresent(pool::release);
          yield Optional.empty();
        }
      };
      got.ifPresent(address -> {
        assertThat(subnet.contains(address)).isTrue();
        assertThat(taken).doesNotContain(address);
        taken.add(address);
      });
      if (step % 3 == 0 && got.isEmpty()) {
        assertThat((long) taken.size()).as("nothing free is refused").isGreaterThanOrEqualTo(subnet.size() - 2);
      }
      assertThat(pool.taken()).isEqualTo(taken.size());
    }
  }

  @Test
  void onlyFirstIpv6AddressIsReserved() {
    AddressPool pool = new AddressPool(subnet("fd00::/126"), Optional.empty());
    assertThat(IntStream.range(0, 4).mapToObj(i -> pool.takeNext().map(IpAddress::toString).orElse("none")))
        .containsExactly("fd00::1", "fd00::2", "fd00::3", "none");
    AddressPool two = new AddressPool(subnet("fd00::/127"), Optional.empty());
    assertThat(two.takeNext()).hasToString("Optional[fd00::]");
  }

  @Test
  void rangeMayStartAnywhere() {
    AddressPool pool = new AddressPool(subnet("fd00::/64"), Subnet.parse("fd00::ffff:0:0:0/127"));
    assertThat(pool.takeNext()).hasToString("Optional[fd00::ffff:0:0:0]");
    assertThat(pool.take(IpAddress.parse("fd00::1").orElseThrow())).isTrue();
    assertThat(pool.take(IpAddress.parse("fd00::1").orElseThrow())).isFalse();
    assertThat(pool.takeNext()).hasToString("Optional[fd00::ffff:0:0:1]");
    assertThat(pool.takeNext()).isEmpty();
  }

  /** Networks are created and removed, some with their own subnets that may overlap many automatic blocks. */
  @Property(tries = 200)
  void subnetsNeverOverlapAndReuseIsDelayed(
      @ForAll @Size(max = 60) List<@IntRange(min = 0, max = 199) Integer> steps) {
    LocalSubnets pool = new LocalSubnets("cluster", List.of());
    Set<Subnet> taken = new HashSet<>();
    Set<Subnet> freed = new HashSet<>();
    for (int step : steps) {
      Optional<Subnet> got = switch (step % 4) {
        case 0, 1 -> pool.takeNext("network" + step);
        case 2 -> Optional.of(subnet(pool.prefix().base().plus(0) + "/" + (49 + step % 30))).filter(pool::take);
        default -> Optional.empty();
      };
      if (step % 4 < 2) {
        assertThat(got).hasValueSatisfying(block -> {
          assertThat(pool.prefix().contains(block.base())).isTrue();
          assertThat(freed).doesNotContain(block);
        });
      }
      got.ifPresent(block -> assertThat(taken).noneMatch(block::overlaps));
      got.ifPresent(taken::add);
      if (step % 4 == 3 && !taken.isEmpty()) {
        Subnet one = taken.iterator().next();
        pool.release(one);
        taken.remove(one);
        freed.add(one);
      }
      assertThat(pool.taken()).isEqualTo(taken.size());
    }
  }

  @Test
  void reusesRecentlyReleasedWhenExhausted() {
    LocalSubnets pool = new LocalSubnets("cluster", List.of());
    long prefix = pool.prefix().base().high();
    IntStream.rangeClosed(49, 62).forEach(length ->
        assertThat(pool.take(new Subnet(new IpAddress(prefix | 1L << 64 - length, 0), length))).isTrue());
    List<Subnet> four = IntStream.range(0, 4).mapToObj(i -> pool.takeNext("a").orElseThrow()).toList();
    assertThat(pool.takeNext("a")).isEmpty();
    pool.release(four.get(3));
    pool.release(four.get(1));
    assertThat(pool.takeNext("a")).contains(four.get(3));
    assertThat(pool.takeNext("a")).contains(four.get(1));
    assertThat(pool.takeNext("a")).isEmpty();
  }

  @Test
  void excludedBlocksAreAllocatedOnlyOnRequest() {
    Subnet wanted = new LocalSubnets("cluster", List.of()).takeNext("a").orElseThrow();
    LocalSubnets pool = new LocalSubnets("cluster", List.of(wanted));
    assertThat(pool.takeNext("a")).isPresent().isNotEqualTo(Optional.of(wanted));
    assertThat(pool.take(wanted)).isTrue();
  }
}
