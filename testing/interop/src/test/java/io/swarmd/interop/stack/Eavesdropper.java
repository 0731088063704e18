package io.swarmd.interop.stack;

import static io.swarmd.testtools.Waits.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Daemon;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Captures all packets between the nodes of a swarm with tcpdump, at their switch. */
final class Eavesdropper {

  private final Path packets;
  private final Daemon tcpdump;

  Eavesdropper(MachineSwarm machines) throws IOException {
    packets = Files.createTempFile(machines.directory(), "packets", ".pcap");
    Path log = Path.of(packets + ".log");
    tcpdump = machines.lan().hub().daemon(log, List.of("tcpdump", "-Z", "root", "-U", "-i", "bridge0", "-w", packets.toString(),
        "not host " + machines.ipv4(machines.client())));
    await("tcpdump").atMost(Swarm.PATIENCE).until(() -> Files.readString(log).contains("listening on"));
  }

  /** Stops once it has captured a megabyte. Returns whether it has seen the text. */
  boolean hasRead(String text) throws IOException {
    await("captured packets").atMost(Swarm.PATIENCE).until(() -> Files.size(packets) > 1 << 20);
    tcpdump.stop();
    return Files.readString(packets, StandardCharsets.ISO_8859_1).contains(text);
  }
}
