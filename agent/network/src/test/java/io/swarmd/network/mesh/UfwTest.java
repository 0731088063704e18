package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.networks;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.network.LocalTask;
import io.swarmd.network.kernel.Deletion;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Waits;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Published ports on a node with the real ufw, which gets its own copy of its files in a mount namespace. */
@Needs({"ufw", "iptables", "nsenter", "unshare"})
class UfwTest extends MeshMachines {

  private static final int DROPPED_MILLIS = 300;

  @TempDir
  Path files;
  private Machine entry;

  @BeforeEach
  void publishPortBehindUfw() throws IOException {
    entry = node(1);
    Machine target = node(2);
    start(target, "t", PublishMode.INGRESS, 8080);
    LocalTask own = start(entry, "own", PublishMode.HOST, 9090);
    entry.mesh().open(own.task(), own.outside());
    Output.of(new ProcessBuilder("cp", "-a", "/etc/ufw", files.toString())).orFail();
    Output.of(new ProcessBuilder("cp", "/etc/default/ufw", files.resolve("defaults").toString())).orFail();
    // Logging and kernel settings are not confined to the namespace.
    Files.writeString(files.resolve("ufw/sysctl.conf"), "");
    Files.writeString(files.resolve("ufw/ufw.conf"), "ENABLED=no\nLOGLEVEL=off\n");
    List.of(entry, target).forEach(machine -> machine.apply(networks(2, Map.of(2, 1))));
    change("ufw --force enable");
  }

  private void change(String commands) {
    String script = "mount --bind \"$0/ufw\" /etc/ufw; mount --bind \"$0/defaults\" /etc/default/ufw; mount -t tmpfs none /run; ";
    Output.of(new ProcessBuilder("nsenter", "--net=" + entry.kernel().own().path(), "unshare", "--mount",
        "--propagation", "private", "sh", "-ec", script + commands, files.toString())).orFail();
    entry.mesh().repair().join();
  }

  private String callDenied(String address, int port) {
    return Echo.call(Protocol.TCP, client, Samples.address(address), port, DROPPED_MILLIS);
  }

  @Test
  void onlyExplicitDenialsCloseAPort() {
    assertThat(call(client, "192.0.2.1", 8080)).as("the default policy denies").startsWith("t ");
    assertThat(call(client, "192.0.2.1", 9090)).startsWith("own ");

    change("ufw deny 8080; ufw reject 9000:9100/tcp");
    assertThat(callDenied("192.0.2.1", 8080)).contains("Connect timed out");
    assertThat(callDenied("2001:db8::1", 8080)).contains("Connect timed out");
    assertThat(call(client, "192.0.2.1", 9090)).isEqualTo("Connection refused");
    assertThat(call(entry.kernel().own(), "127.0.0.1", 8080)).startsWith("t ");
    assertThat(call(client, "192.0.2.2", 8080)).as("another node").startsWith("t ");
    assertThat(entry.mesh().repair().join()).isEmpty();

    change("ufw insert 1 allow in on " + Lan.UPLINK + " from 192.0.2.100 to 192.0.2.1 port 8080 comment 'the -j DROP office'");
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("t ");
    assertThat(call(lan.machine(101), "192.0.2.1", 9090)).isEqualTo("Connection refused");
    assertThat(entry.mesh().repair().join()).isEmpty();

    change("ufw disable");
    assertThat(call(client, "2001:db8::1", 8080)).startsWith("t ");
    assertThat(call(client, "192.0.2.1", 9090)).startsWith("own ");
  }

  @Test
  void theKernelReportsADenialOfAClient() {
    Queue<Deletion> reported = new ConcurrentLinkedQueue<>();
    open.add(entry.kernel().own().watch(reported::add));

    change("ufw deny from 192.0.2.100");

    Waits.await().until(() -> reported.contains(new Deletion.OfPacketRules()));
    assertThat(callDenied("192.0.2.1", 8080)).contains("Connect timed out");
    assertThat(call(lan.machine(101), "192.0.2.1", 8080)).startsWith("t ");
  }
}
