package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.ProbeAnswer;
import io.swarmd.api.v1.ProbeTarget;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Probes of the path to a task behind a router, through encrypted tunnels. */
@Tag("longer")
class TunnelProbeTest extends TunnelMachines {

  private NetworkProbeResult probe(Network network, int from, int to) throws IOException {
    return nodes.get(1).probe("task" + from, NetworkProbe.newBuilder().setNetworkId(network.getId())
        .addTargets(ProbeTarget.newBuilder().setAddress(address(network, to))).build());
  }

  @Test
  @Tag("encrypted-networks-19")
  @Tag("encrypted-networks-20")
  void largestPacketsPassTheTunnelUntilItsRouterStops() throws Exception {
    node(1);
    Site site = new Site(machines, 101);
    node(11, site);
    NetworkNamespace encrypted = run(5, 1, ENCRYPTED);
    run(6, 11, ENCRYPTED);
    NetworkNamespace plain = run(7, 1, PLAIN);
    run(8, 11, PLAIN);
    awaitResponse(encrypted, ENCRYPTED, 6);
    awaitResponse(plain, PLAIN, 8);

    assertThat(probe(ENCRYPTED, 5, 6).getMtu()).isEqualTo(1320);
    assertThat(probe(ENCRYPTED, 5, 6).getAnswersList()).allMatch(ProbeAnswer::getLargeAnswered).hasSize(1);
    assertThat(probe(PLAIN, 7, 8).getMtu()).isEqualTo(1400);
    assertThat(probe(PLAIN, 7, 8).getAnswersList()).allMatch(ProbeAnswer::getLargeAnswered).hasSize(1);

    site.connect(false);
    assertThat(probe(ENCRYPTED, 5, 6).getAnswersList()).noneMatch(ProbeAnswer::getSmallAnswered).hasSize(1);
  }
}
