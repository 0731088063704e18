package io.swarmd.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The advice must stop the Engine that uses the directory, and no other. */
class RunningEngineTest {

  private static final String ID = "1e603713c32bad0159e645de6edbb9893b405f7583a91c249248ae75d71d51a4";

  private static String stop(String cgroups) {
    return RunningEngine.in(cgroups).stop();
  }

  @Test
  void hostEngine() {
    assertThat(stop("0::/system.slice/docker.service\n")).isEqualTo("systemctl stop docker.socket docker");
    assertThat(stop("5:cpu:/system.slice/docker.service\n1:name=systemd:/system.slice/docker.service\n"))
        .isEqualTo("systemctl stop docker.socket docker");
    assertThat(stop("0::/\n")).as("started by hand").isEqualTo("systemctl stop docker.socket docker");
  }

  @Test
  void engineInContainer() {
    assertThat(stop("0::/system.slice/docker-" + ID + ".scope/init\n")).isEqualTo("docker stop 1e603713c32b");
    assertThat(stop("5:cpu:/docker/" + ID + "\n0::/system.slice/containerd.service\n")).isEqualTo("docker stop 1e603713c32b");
  }

  @Test
  void anotherService() {
    assertThat(stop("0::/system.slice/snap.docker.dockerd.service\n")).isEqualTo("systemctl stop snap.docker.dockerd");
    assertThat(stop("0::/user.slice/user-1000.slice/user@1000.service/app.slice/docker.service\n"))
        .isEqualTo("systemctl --user stop docker");
  }
}
