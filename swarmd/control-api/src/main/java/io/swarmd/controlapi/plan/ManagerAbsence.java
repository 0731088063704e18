package io.swarmd.controlapi.plan;

import io.swarmd.api.Node;
import io.swarmd.api.v1.Evacuation.Cause;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What it means for the managers if a node stops. Looks up by key. */
public record ManagerAbsence(Node node, ManagerGroup group, StoreView view) {

  /** Who should take over, if the node is the leader. */
  public Optional<Member> successor() {
    if (group.leader().filter(this::isThis).isEmpty()) {
      return Optional.empty();
    }
    // Managers that only manage are drained for good, and would pass the leadership around.
    return others().filter(other -> nodeOf(other).filter(NodeFitness::drained).isEmpty()).findFirst()
        .or(() -> others().filter(_ -> Evacuations.isStopping(node)).findFirst());
  }

  /** Why it should not stop now. With fewer than three managers, no time is better. */
  public Optional<String> refusal() {
    if (!losesQuorum() || group.members().size() < 3) {
      return Optional.empty();
    }
    String absent = group.members().stream().filter(member -> !isThis(member) && !stays(member))
        .map(member -> NodeName.of(nodeOf(member), member.nodeId()) + " "
            + nodeOf(member).flatMap(Evacuations::describe).orElse("is unreachable")).collect(Collectors.joining(", and "));
    return Optional.of("Without " + NodeName.of(node) + " the managers have no quorum, because " + absent + ".");
  }

  Optional<String> warning(Cause cause) {
    String name = NodeName.of(node);
    if (!losesQuorum()) {
      return Optional.empty();
    }
    if (cause != Cause.LEAVE) {
      return Optional.of("While " + name + " is off, the managers have no quorum, so nothing is deployed or rescheduled.");
    }
    return group.members().size() == 1 ? Optional.of(name + " is the last manager, so the swarm is deleted.") : refusal();
  }

  private boolean losesQuorum() {
    List<Member> members = group.members();
    return members.stream().anyMatch(this::isThis) && others().count() <= members.size() / 2;
  }

  private Stream<Member> others() {
    return group.members().stream().filter(member -> !isThis(member) && stays(member));
  }

  private boolean stays(Member member) {
    return (member.reachable() || member.raftId() == group.ownRaftId())
        && nodeOf(member).filter(Evacuations::isStopping).isEmpty();
  }

  private boolean isThis(Member member) {
    return member.nodeId().equals(node.getId());
  }

  private Optional<Node> nodeOf(Member member) {
    return view.get(Table.NODE, member.nodeId());
  }
}
