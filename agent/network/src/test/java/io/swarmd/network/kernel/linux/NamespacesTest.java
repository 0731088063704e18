package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NamespaceGone;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that namespaces are created and deleted completely, and that work runs in the right one. */
@Tag("longer")
class NamespacesTest {

  private static final Path OWN = Path.of("/proc/self/ns/net");

  @RegisterExtension
  private final Namespaces namespaces = new Namespaces();

  @Test
  void aNameStandsForOneNamespaceUntilItIsDeleted() {
    try (NetworkNamespace first = namespaces.create("one"); NetworkNamespace again = namespaces.create("one")) {
      first.addBridge("br0");
      Link bridge = new Link("br0", 1500, Optional.empty(), Optional.empty());
      again.change(List.of(), List.of(bridge));
      Set<Link> before = first.links();
      assertThat(before).hasSize(1);
      for (int port = 0; port < 10; port++) {
        first.addVeth("a" + port, again, "b" + port, 1500);
        first.change(List.of(), List.of(new Link("a" + port, 0, Optional.empty(), Optional.of("br0"))));
      }
      assertThat(first.links()).as("the bridge's hardware address stays").containsAll(before);
      assertThat(namespaces.kernel.names(namespaces.name(""))).isEqualTo(Set.of(namespaces.name("one")));
    }
    namespaces.kernel.delete(namespaces.name("one"));
    namespaces.kernel.delete(namespaces.name("one"));
    assertThat(namespaces.kernel.names(namespaces.name(""))).isEmpty();
    assertThatThrownBy(() -> namespaces.kernel.create("../one")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void recoversFromInterruptedCreation() throws IOException {
    namespaces.create("one").close();
    Files.createFile(Path.of("/run/netns", namespaces.name("half")));
    try (NetworkNamespace half = namespaces.create("half")) {
      assertThat(half.read()).isEmpty();
    }
  }

  @Test
  void anonymousNamespaceIsRemovedOnCloseUnlessNamed() {
    try (NetworkNamespace here = namespaces.create("here")) {
      NetworkNamespace lost = namespaces.kernel.createAnonymous(Map.of());
      here.addVeth("lost", lost, "eth0", 1500);
      NetworkNamespace kept = namespaces.kernel.createAnonymous(Map.of("ipv4/ip_unprivileged_port_start", "0"));
      here.addVeth("early", kept, "eth0", 1500);
      kept.addBridge("br0");
      namespaces.kernel.name(kept, namespaces.name("kept"));
      assertThatThrownBy(() -> namespaces.kernel.name(lost, namespaces.name("kept"))).isInstanceOf(KernelException.class);
      here.rename("early", "late");
      assertThatThrownBy(() -> here.rename("early", "late")).hasMessage("there is no interface early");

      lost.close();
      kept.close();

      Link late = new Link("late", 1500, Optional.empty(), Optional.empty());
      here.change(List.of(), List.of(late));
      assertThat(here.links()).extracting(Link::name).containsExactly("late");
      Link end = new Link("lost", 1500, Optional.empty(), Optional.empty());
      Waits.await().untilAsserted(() ->
          assertThatThrownBy(() -> here.change(List.of(), List.of(end))).hasMessageContaining("there is no interface lost"));
      try (NetworkNamespace again = namespaces.create("kept")) {
        assertThat(again.path()).isEqualTo(Path.of("/run/netns", namespaces.name("kept")));
        assertThat(again.setting("ipv4/ip_unprivileged_port_start")).isEqualTo("0");
        again.change(List.of(), List.of(new Link("br0", 1500, Optional.empty(), Optional.empty())));
      }
    }
  }

  @Test
  void rejectsNonNamespaceFile() {
    assertThatThrownBy(() -> namespaces.kernel.open(Path.of("/run/netns", namespaces.name("none"))))
        .isInstanceOf(KernelException.class).hasMessageContaining("No such file")
        .hasMessageContaining(namespaces.name("none"));
    assertThatThrownBy(() -> namespaces.kernel.open(Path.of("/proc/self/status"))).isInstanceOf(KernelException.class);
  }

  @Test
  void reportsDeletedNamespace() {
    Namespaces.needNftables();
    try (NetworkNamespace gone = namespaces.create("gone"); NetworkNamespace other = namespaces.create("other")) {
      namespaces.kernel.delete(namespaces.name("gone"));
      String message = gone.path() + " is gone";
      for (ThrowingCallable call : List.<ThrowingCallable>of(gone::read, () -> gone.filter("add table ip t"),
          () -> other.addVeth("a", gone, "b", 1500), () -> gone.listen(new InetSocketAddress("127.0.0.1", 0)))) {
        assertThatThrownBy(call).isInstanceOf(NamespaceGone.class).hasMessageContaining(message);
      }
      namespaces.create("gone").close();
      assertThatThrownBy(gone::read).as("another of the same name").hasMessageContaining(message);
    }
  }

  @Test
  void errorNamesOperationAndDoesNotBlockOthers() {
    try (NetworkNamespace here = namespaces.create("here"); NetworkNamespace there = namespaces.create("there")) {
      here.addBridge("br0");
      there.addBridge("taken");
      LinkAddress good = new LinkAddress("br0", IpAddress.parse("10.0.1.1").orElseThrow(), 24);
      LinkAddress bad = new LinkAddress("br1", good.address(), 24);
      assertThatThrownBy(() -> here.change(List.of(bad), List.of(bad, good)))
          .isInstanceOf(KernelException.class)
          .hasMessage("cannot put the address 10.0.1.1/24 of br1: there is no interface br1");
      assertThat(here.read()).containsExactly(good);
      assertThatThrownBy(() -> here.addVeth("veth0", there, "taken", 1500))
          .isInstanceOf(KernelException.class).hasMessageContaining("veth0 and taken: File exists");
    }
  }

  @Test
  void anInterfaceThatLeadsElsewhereIsReplaced() {
    try (NetworkNamespace here = namespaces.create("here"); NetworkNamespace there = namespaces.create("there");
        NetworkNamespace former = namespaces.create("former")) {
      former.addVeth("veth0", there, "port", 1500);
      here.addVeth("veth0", there, "port", 1500);
      here.change(List.of(), List.of(new Link("veth0", 0, Optional.empty(), Optional.empty())));
      Set<Link> made = here.links();
      here.addVeth("veth0", there, "port", 1500);

      assertThat(here.links()).as("a pair that is there stays").hasSize(1).isEqualTo(made);
      assertThat(here.leadsTo(there)).isTrue();
      assertThat(former.leadsTo(there)).isFalse();
    }
  }

  /** The kernel returns the same number for all namespaces that are about to end and for those that nothing leads to yet. */
  @Test
  void aNamespaceThatHasEndedIsNotTakenForAnother() {
    try (NetworkNamespace here = namespaces.create("here"); NetworkNamespace other = namespaces.create("other")) {
      for (int round = 0; round < 50; round++) {
        NetworkNamespace ending = namespaces.kernel.createAnonymous(Map.of());
        here.addVeth("veth" + round, ending, "port", 1500);
        ending.close();
        assertThat(here.leadsTo(other)).isFalse();
      }
    }
  }

  @Test
  void manyThreadsEachReachTheirOwn() throws Exception {
    Namespaces.needNftables();
    String own = Files.readSymbolicLink(OWN).toString();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> all = new ArrayList<>();
      IntStream.range(0, 50).forEach(number -> all.add(threads.submit(() -> {
        try (NetworkNamespace mine = namespaces.create("of" + number)) {
          mine.addBridge("br" + number);
          Link bridge = new Link("br" + number, 1400 + number, Optional.empty(), Optional.empty());
          mine.change(List.of(), List.of(bridge));
          mine.filter("table ip t { chain c { iif br" + number + " accept; }; }");
          assertThat(mine.listTable("ip", "t")).contains("\"br" + number + "\"");
          assertThat(mine.read()).singleElement().matches(object ->
              object instanceof Link link && link.name().equals(bridge.name()) && link.mtu() == bridge.mtu());
        }
        return null;
      })));
      for (Future<?> each : all) {
        each.get();
      }
    }
    Waits.await().untilAsserted(() -> assertThat(threadNamespaces()).containsExactly(own));
  }

  @Test
  void nothingIsLeftAfterTwoHundredRounds() throws IOException {
    Namespaces.needNftables();
    round();
    long files = count("/proc/self/fd");
    long threads = count("/proc/self/task");
    for (int i = 0; i < 200; i++) {
      round();
    }
    Waits.await().untilAsserted(() -> {
      assertThat(count("/proc/self/fd")).as("open files").isLessThan(files + 20);
      assertThat(count("/proc/self/task")).as("threads").isLessThan(threads + 20);
    });
  }

  private void round() throws IOException {
    try (NetworkNamespace one = namespaces.create("one"); NetworkNamespace two = namespaces.create("two")) {
      one.addVeth("veth0", two, "veth0", 1500);
      one.filter("add table ip t");
      one.listen(new InetSocketAddress("127.0.0.1", 0)).close();
    }
    namespaces.kernel.delete(namespaces.name("one"));
    namespaces.kernel.delete(namespaces.name("two"));
  }

  private static Set<String> threadNamespaces() throws IOException {
    Set<String> places = new HashSet<>();
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      for (Path thread : threads.toList()) {
        if (Files.exists(thread)) {
          places.add(Files.readSymbolicLink(thread.resolve("ns/net")).toString());
        }
      }
    }
    return places;
  }

  private static long count(String directory) throws IOException {
    try (Stream<Path> entries = Files.list(Path.of(directory))) {
      return entries.count();
    }
  }
}
