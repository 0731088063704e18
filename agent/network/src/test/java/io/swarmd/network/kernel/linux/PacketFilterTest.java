package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.PacketFilter.NftLibrary;
import io.swarmd.network.kernel.linux.PacketFilter.NftProgram;
import io.swarmd.testtools.Tools;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the nftables library and the nft program have the same effect. */
@Tag("longer")
class PacketFilterTest {

  @RegisterExtension
  private final Namespaces namespaces = new Namespaces();

  static Stream<PacketFilter> ways() {
    Tools.need("nft");
    Assumptions.assumeTrue(NftLibrary.isAvailable(), "there is no libnftables");
    return Stream.of(new NftLibrary(), new NftProgram());
  }

  @ParameterizedTest
  @MethodSource("ways")
  void appliesRulesAtomically(PacketFilter filter) {
    try (NetworkNamespace opened = namespaces.create("here")) {
      LinuxNamespace here = (LinuxNamespace) opened;
      assertThat(filter.change(here, "table ip one { chain c { ip daddr 10.0.0.1 accept; }; }"))
          .isEqualTo(new PacketFilter.Outcome("", ""));
      assertThat(filter.list(here, "list table ip one").output()).startsWith("{").contains("10.0.0.1");
      PacketFilter.Outcome refused = filter.change(here, "add table ip two\nadd rule ip one nowhere accept");
      assertThat(refused.error()).contains(SystemCalls.errorMessage(Errno.ENOENT));
      assertThat(filter.list(here, "list table ip two").error()).isNotEmpty();
    }
  }

  /** The library aborts the process if its socket's descriptor is 1,024 or higher. */
  @ParameterizedTest
  @MethodSource("ways")
  void aProcessMayHaveThousandsOfConnections(PacketFilter filter) {
    List<Integer> open = new ArrayList<>();
    try (NetworkNamespace opened = namespaces.create("busy")) {
      LinuxNamespace here = (LinuxNamespace) opened;
      assertThat(filter.change(here, "add table ip one").error()).isEmpty();
      while (open.size() < 2000) {
        open.add(SystemCalls.open("/dev/null"));
      }
      assertThat(open.getLast()).isGreaterThan(1024);
      assertThat(filter.change(here, "add table ip two").error()).isEmpty();
      assertThat(filter.list(here, "list table ip two").output()).contains("two");
    } finally {
      open.forEach(SystemCalls::close);
    }
  }

  /** Connections that arrive at that moment can take all low numbers before the library opens its socket. */
  @Test
  void doesNotUseSocketWithHighDescriptor() {
    List<Integer> open = new ArrayList<>();
    try {
      assertThat(NftLibrary.LowDescriptors.sufficeFor(() -> open.add(SystemCalls.open("/dev/null")))).isTrue();
      assertThat(NftLibrary.LowDescriptors.sufficeFor(() -> {
        while (open.getLast() < 1024) {
          open.add(SystemCalls.open("/dev/null"));
        }
      })).isFalse();
    } finally {
      open.forEach(SystemCalls::close);
    }
  }
}
