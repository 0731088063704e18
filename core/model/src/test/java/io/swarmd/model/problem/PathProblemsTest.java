package io.swarmd.model.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.PathFault;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PathProblemsTest {

  private static Node node(String id, NodeStatus.State state, String label) {
    Node.Builder node = Node.newBuilder().setId(id).setVXLANUDPPort(7789).setStatus(NodeStatus.newBuilder().setState(state));
    node.getDescriptionBuilder().setHostname("host-" + id).getEngineBuilder().putLabels(NetworkLabels.BROKEN_PATHS, label);
    node.getDescriptionBuilder().getTunnelBuilder().setPort(51820);
    return node.build();
  }

  private static Node ready(String id, Map<String, PathFault> faults) {
    return node(id, NodeStatus.State.READY, PathFault.toLabel(faults).orElse(""));
  }

  @Test
  void eachPairHasOneProblemWithItsLikelyCause() {
    List<Node> nodes = List.of(ready("a", Map.of("b", PathFault.MTU)), ready("b", Map.of("a", PathFault.VXLAN)),
        ready("c", Map.of("a", PathFault.MTU, "b", PathFault.TUNNEL)));

    assertThat(PathProblems.of(nodes)).map(problem -> Webhook.subject(problem) + ": " + problem.getText()).containsExactly(
        "path between host-a and host-b: overlay traffic is lost; check that UDP port 7789 is open in both directions",
        "path between host-a and host-c: large overlay packets are lost; check the MTU of both machines and of the network "
            + "between them",
        "path between host-b and host-c: encrypted overlay traffic is lost; check that UDP port 51820 is open in both "
            + "directions");
  }

  @Test
  void ignoresNodesThatAreDownOrRemovedAndUnknownEntries() {
    assertThat(PathProblems.of(List.of(node("a", NodeStatus.State.READY, "b=vxlan,removed=mtu,c=later,,=,c"),
        node("b", NodeStatus.State.DOWN, "a=vxlan"), ready("c", Map.of())))).isEmpty();
  }
}
