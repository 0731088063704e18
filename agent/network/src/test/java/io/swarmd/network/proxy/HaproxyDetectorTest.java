package io.swarmd.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.model.route.HaproxyInstallation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HaproxyDetectorTest {

  @TempDir private Path directory;

  private void install(String banner) throws IOException {
    Files.setPosixFilePermissions(Files.writeString(directory.resolve("haproxy"), "#!/bin/sh\necho " + banner),
        PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void noticesInstallationAndUpgrade() throws IOException {
    HaproxyDetector detector = new HaproxyDetector(directory.toString(),
        Files.writeString(directory.resolve("os-release"), "ID_LIKE=debian\nID=ubuntu\nVERSION_ID=\"22.04\"\n"));
    assertThat(detector.detect()).isEqualTo(new HaproxyInstallation("", "ubuntu 22.04"));
    install("HA-Proxy version 1.8.27-493ce0b 2020/11/06");
    assertThat(detector.detect().problem("m1").orElseThrow()).contains("m1 has 1.8.27");
    install("HAProxy version 3.0-dev1");
    assertThat(detector.detect().problem("m1")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2.4.24, ubuntu 22.04, ppa:vbernat", "'', ubuntu 22.04, ppa:vbernat", "'', ubuntu 24.04, run \"apt install",
      "2.2.9, debian 11, haproxy.debian.net", "'', debian, run \"apt install", "1.8.27, rhel 8.10, wiki/Packages",
      "2.4.22, rocky 9.5, 9.7 or later and run \"dnf upgrade", "'', almalinux 10.0, : run \"dnf install", "2.5, '', Packages"})
  void adviceFitsTheDistribution(String version, String distribution, String advice) {
    NodeDescription node = new HaproxyInstallation(version, distribution).addTo(NodeDescription.getDefaultInstance());
    assertThat(HaproxyInstallation.problemOf(Node.newBuilder().setDescription(node).build()).orElseThrow()).contains(advice);
  }
}
