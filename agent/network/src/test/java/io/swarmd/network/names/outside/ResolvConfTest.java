package io.swarmd.network.names.outside;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.loop.SimulatedEnvironment;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResolvConfTest {

  @TempDir Path directory;

  @Test
  void reloadsChangedFile() throws IOException {
    SimulatedEnvironment environment = new SimulatedEnvironment(1);
    Path file = directory.resolve("resolv.conf");
    ResolvConf conf = new ResolvConf(file, environment);
    assertThat(conf.servers()).containsExactly(new InetSocketAddress("127.0.0.1", 53));

    Files.writeString(file, """
        # by hand
        nameserver 192.0.2.1
        nameserver   127.0.0.53 # the stub
        nameserver nonsense
        nameserver
        search one
        search two three
        """);
    assertThat(conf.last("search")).isEmpty();
    environment.runFor(Duration.ofSeconds(1));
    assertThat(conf.last("search")).containsExactly("two", "three");
    assertThat(conf.last("options")).isEmpty();
    assertThat(conf.servers())
        .containsExactly(new InetSocketAddress("192.0.2.1", 53), new InetSocketAddress("127.0.0.53", 53));

    Files.delete(file);
    environment.runFor(Duration.ofSeconds(1));
    assertThat(conf.servers()).hasSize(2);
  }
}
