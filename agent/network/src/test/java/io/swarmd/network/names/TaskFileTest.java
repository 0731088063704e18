package io.swarmd.network.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec.DNSConfig;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.network.names.NameServer.TaskFile;
import io.swarmd.network.names.outside.ResolvConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskFileTest {

  @TempDir Path directory;

  private List<String> lines(DNSConfig wishes) throws IOException {
    return lines(wishes, "nameserver 192.0.2.1\nsearch corp.example\noptions ndots:2 edns0 timeout:3\n");
  }

  private List<String> lines(DNSConfig wishes, String machine) throws IOException {
    Path file = Files.writeString(directory.resolve("resolv.conf"), machine);
    return TaskFile.lines(wishes, new ResolvConf(file, new SimulatedEnvironment(1)));
  }

  @Test
  void inheritsUnsetValuesFromHost() throws IOException {
    assertThat(lines(DNSConfig.getDefaultInstance())).containsExactly(
        "nameserver 127.0.0.11", "search corp.example", "options edns0 timeout:3 ndots:0 attempts:5");
  }

  @Test
  void theLastOfDomainAndSearchCounts() throws IOException {
    assertThat(lines(DNSConfig.getDefaultInstance(), "domain corp.example\n")).contains("search corp.example");
    assertThat(lines(DNSConfig.getDefaultInstance(), "search a b\ndomain corp.example\n")).contains("search corp.example");
    assertThat(lines(DNSConfig.getDefaultInstance(), "domain corp.example\nsearch a b\n")).contains("search a b");
  }

  @Test
  void usesSpecValues() throws IOException {
    assertThat(lines(DNSConfig.newBuilder().addNameservers("192.0.2.9").addSearch("a").addSearch("b").addOptions("ndots:1")
        .build())).containsExactly("nameserver 127.0.0.11", "search a b", "options ndots:1 timeout:1 attempts:5");
    assertThat(lines(DNSConfig.newBuilder().addSearch(".").build())).noneMatch(line -> line.startsWith("search"));
  }
}
