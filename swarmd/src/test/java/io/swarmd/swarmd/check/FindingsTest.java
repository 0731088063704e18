package io.swarmd.swarmd.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.swarmd.check.Finding.Level;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FindingsTest {

  private static List<Finding> firewall(String program, String output) {
    return new Firewalls(command -> Optional.of(output).filter(_ -> command.getFirst().equals(program)))
        .check(List.of(new Port(4789, false, "tasks")));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "4789/udp     ALLOW IN  Anywhere | OK",
      "4789         ALLOW IN  198.51.100.0/24 | OK",
      "80,4000:5000/udp on eth0  ALLOW IN  Anywhere | OK",
      "Anywhere     ALLOW IN  198.51.100.0/24 | OK",
      "4789/tcp     ALLOW IN  Anywhere | FAIL",
      "22/tcp (OpenSSH)  ALLOW IN  Anywhere | FAIL",
      "4789/udp     ALLOW OUT  Anywhere | FAIL",
      "4789/udp     DENY IN   Anywhere; 4789/udp  ALLOW IN  Anywhere | FAIL",
      "Anywhere     DENY IN   203.0.113.9; 4789/udp  ALLOW IN  Anywhere | OK"})
  void theFirstRuleOfUfwForAPortDecides(String rules, Level level) {
    assertThat(firewall("ufw", "Status: active\nDefault: deny (incoming), allow (outgoing)\n\n" + rules.replace("; ", "\n")))
        .extracting(Finding::level).containsExactly(level);
  }

  @ParameterizedTest
  @CsvSource({"4789/udp, OK", "80/tcp 4000-5000/udp, OK", "4789/tcp, FAIL", "'', FAIL"})
  void checksOnlyExternalFirewalldZones(String ports, Level level) {
    assertThat(firewall("firewall-cmd", """
        public (default)
          target: default
          interfaces:
          ports: %s

        swarmd (active)
          target: ACCEPT
          interfaces: swarmd-gw swarmd-ingress

        trusted
          target: ACCEPT
          interfaces:
        """.formatted(ports))).extracting(Finding::level).containsExactly(level);
  }

  @Test
  void reportsDroppingCustomTableWithFix() {
    assertThat(firewall("nft", """
        table ip filter {
          chain FORWARD { type filter hook forward priority filter; policy drop; }
        }
        table inet mine {
          chain in { type filter hook input priority filter; policy drop; }
          chain through { type filter hook forward priority filter; policy drop; }
        }
        """)).extracting(Finding::lines).satisfiesExactly(
            forward -> assertThat(forward).startsWith("FAIL").contains("inet mine drops forwarded", "ct status dnat accept"),
            input -> assertThat(input).startsWith("WARN").contains("input chain: ip saddr SUBNET udp dport 4789 accept"));
  }

  @Test
  void theLargestPacketThatPassesIsTheFix() {
    assertThat(RemoteChecks.mtu("m1", "eth0", 1500, size -> size <= 1412).fix()).startsWith("ip link set eth0 mtu 1412");
    assertThat(RemoteChecks.mtu("m1", "eth0", 1500, _ -> true).level()).isEqualTo(Level.OK);
    assertThat(RemoteChecks.mtu("m1", "eth0", 1300, _ -> true).level()).isEqualTo(Level.WARN);
  }

  @ParameterizedTest
  @CsvSource({"9, clock", "15, manager", "21, clock"})
  void aClockOutsideTheManagersCertificateIsWrong(long now, String subject) {
    assertThat(RemoteChecks.validity(new HostAndPort("m1", 2377), Instant.ofEpochSecond(10), Instant.ofEpochSecond(20),
        Instant.ofEpochSecond(now)).subject()).isEqualTo(subject);
  }

  @ParameterizedTest
  @CsvSource({"ext4, 100, 1, FAIL", "ext4, 1000, 1, WARN", "tmpfs, 9000, 0, WARN", "ext4, 9000, 150, WARN", "ext4, 9000, 5, OK"})
  void checksDiskSpacePersistenceAndSpeed(String type, long freeMib, long millis, Level level) {
    assertThat(LocalChecks.disk(Path.of("/state"), type, freeMib << 20, Duration.ofMillis(millis)).level()).isEqualTo(level);
  }

  @Test
  void silentManagerIsNotTakenForAnotherProgram() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket socket = new Socket(silent.getInetAddress(), silent.getLocalPort())) {
      socket.setSoTimeout(1);

      assertThat(RemoteChecks.handshake(new HostAndPort("m1", 2377), socket).fix()).startsWith("try again");
    }
  }
}
