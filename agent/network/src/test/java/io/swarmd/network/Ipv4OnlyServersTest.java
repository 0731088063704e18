package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.model.status.NextStep;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.kernel.linux.Namespaces;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("longer")
class Ipv4OnlyServersTest {

  @Test
  void reportsThemOnlyOnMachinesWithoutIpv4() throws IOException {
    Namespaces.needNftables();
    try (NetworkNamespace namespace = new LinuxKernel().createAnonymous(Map.of());
        ServerSocketChannel _ = namespace.listen(new InetSocketAddress("::", 81))) {
      Task.Builder task = Task.newBuilder();
      task.getServiceAnnotationsBuilder().setName("web");
      Stream.of(80, 81, 82).forEach(port ->
          task.getEndpointBuilder().addPortsBuilder().setTargetPort(port).setPublishedPort(8000 + port));
      List<OpenTask> tasks = List.of(new OpenTask(task.build(), namespace, OutsideLink.NONE, Optional.empty()));

      try (ServerSocketChannel _ = namespace.listen(new InetSocketAddress("0.0.0.0", 80))) {
        List<NetworkFault> faults = Ipv4OnlyServers.find(List.of("2001:db8::1"), tasks);
        assertThat(faults).extracting(NetworkFault::getText)
            .containsExactly("published port 8080 refuses clients: the node has only IPv6, and its task listens only on IPv4");
        assertThat(faults.getFirst().getNextStep()).isEqualTo(NextStep.LISTEN_ON_IPV6.text());
        assertThat(Ipv4OnlyServers.find(List.of("2001:db8::1", "192.0.2.1"), tasks)).isEmpty();
        assertThat(Ipv4OnlyServers.find(List.of(), tasks)).isEmpty();
      }
      try (ServerSocketChannel _ = namespace.listen(new InetSocketAddress("::", 80))) {
        assertThat(Ipv4OnlyServers.find(List.of("2001:db8::1"), tasks)).isEmpty();
      }
    }
  }
}
