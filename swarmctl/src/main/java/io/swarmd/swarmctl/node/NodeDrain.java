package io.swarmd.swarmctl.node;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DrainNodesRequest;
import io.swarmd.api.v1.DrainNodesResponse;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.PlanAvailabilityRequest;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.SwarmdCall;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.data.DrainedVolumes;
import io.swarmd.swarmctl.lookup.Objects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code swarmctl node drain}. It asks and waits only on a terminal or with a flag, as scripts expect neither. */
final class NodeDrain {

  private static final Flag DETACH = Flag.toggle("--detach", "-d", "do not wait until tasks and data have moved");
  private static final Flag WAIT =
      Flag.toggle("--wait", "show the plan, and wait until the tasks have moved (default on a terminal)");
  private static final Flag YES = Flag.toggle("--yes", "-y", "do not ask on a terminal, even if services will be down");
  private static final Flag TIMEOUT = Flag.span("--timeout", "10m0s", "stop the tasks that have not moved after this time");

  private final Invocation in;
  private final boolean isInteractive;
  private final List<DrainedVolumes> volumes = new ArrayList<>();
  private final List<Node> drained = new ArrayList<>();

  private NodeDrain(Invocation in) {
    this.in = in;
    this.isInteractive = in.writesToTerminal() && in.typesOnTerminal();
  }

  static Command command() {
    return Command.of("drain", "Drain nodes", "<node ID>...", ArgumentRule.some("missing node ID"),
        List.of(DrainedVolumes.MOVE, DrainedVolumes.TO, DETACH, WAIT, TIMEOUT, YES), in -> new NodeDrain(in).run());
  }

  private void run() {
    boolean detaches = in.on(DETACH.name());
    if (detaches && in.on(WAIT.name())) {
      throw new UsageException(WAIT.name() + " and " + DETACH.name() + " exclude each other");
    }
    if (in.given(TIMEOUT.name()) && !Evacuations.isValidTimeout(in.span(TIMEOUT.name()))) {
      throw new UsageException(TIMEOUT.name() + " must be between 0 and 24h");
    }
    boolean hasProgress;
    try {
      in.forEachArgument(this::prepare);
    } finally {
      // As with other commands, a node that is refused does not stop the others.
      hasProgress = !drained.isEmpty() && submit();
    }
    if (!detaches) {
      volumes.forEach(DrainedVolumes::follow);
    }
    if (hasProgress && !detaches && (isInteractive || in.on(WAIT.name()))) {
      try (InterruptNotice _ = new InterruptNotice(in, "The drain continues. 'swarmctl node activate' cancels it.")) {
        drained.forEach(this::await);
      }
    }
  }

  /** Checks one node, and changes nothing. */
  private void prepare(String typed) {
    Node node = Objects.node(in.control(), typed);
    boolean continues = in.on(DrainedVolumes.MOVE.name()) || in.on(WAIT.name()) || in.given(TIMEOUT.name())
        || (isInteractive && Evacuations.isMoving(node));
    if (NodeFitness.drained(node) && !continues) {
      throw new UsageException("Node " + typed + " was already drained");
    }
    DrainedVolumes own = DrainedVolumes.check(in, node);
    if (!NodeFitness.drained(node)) {
      own.omit(review(node));
    }
    volumes.add(own);
    drained.add(node);
  }

  /**
   * One request has all nodes and their moves, so managers finish the work without this client.
   *
   * @return whether the managers report the progress
   */
  private boolean submit() {
    DrainNodesRequest.Builder request = DrainNodesRequest.newBuilder().addAllNodeIds(drained.stream().map(Node::getId).toList());
    volumes.forEach(own -> own.move().ifPresent(request::addMoves));
    if (in.given(TIMEOUT.name())) {
      request.setTimeout(WireTime.span(in.span(TIMEOUT.name())));
    }
    Optional<DrainNodesResponse> response = SwarmdCall.unlessDocker(() -> in.volumeHomes().drainNodes(request.build()));
    if (response.isEmpty()) {
      drainAtDocker();
    }
    if (isInteractive) {
      drained.stream().filter(node -> !NodeFitness.drained(node))
          .forEach(node -> in.out().println(VisibleText.message("Draining " + NodeName.of(node) + ".")));
    }
    Map<String, String> targets = response.map(DrainNodesResponse::getNodesMap).orElse(Map.of());
    volumes.forEach(own -> own.printStart(targets));
    return response.isPresent();
  }

  private void drainAtDocker() {
    for (Node node : drained) {
      if (!NodeFitness.drained(node)) {
        NodeSpecs.write(in, node, node.getSpec().toBuilder().setAvailability(NodeSpec.Availability.DRAIN).build());
      }
    }
    if (isInteractive || in.on(WAIT.name()) || in.given(TIMEOUT.name())) {
      in.warn(List.of("Docker's managers stop all tasks at once, and cannot report when their replacements run"));
    }
  }

  /** Returns what it has printed. */
  private ChangePlan review(Node node) {
    ChangePlan plan = plan(in, node, in.on(DrainedVolumes.MOVE.name()));
    ChangePlan shown = isInteractive || in.on(WAIT.name()) ? plan : plan.toBuilder().clearChanges().build();
    NodeEvacuation.print(in, shown);
    if (isInteractive && plan.getWarningsCount() > 0) {
      in.confirm(YES, "This drains " + NodeName.of(node) + ".", NodeName.of(node) + " was not drained");
    }
    return shown;
  }

  /** A manager that lacks this call or fails it must not prevent the drain. */
  static ChangePlan plan(Invocation in, Node node, boolean moveData) {
    try {
      return in.plans().planAvailability(
          PlanAvailabilityRequest.newBuilder().setNodeId(node.getId()).setDrain(true).setMoveData(moveData).build());
    } catch (StatusRuntimeException unavailable) {
      return ChangePlan.getDefaultInstance();
    }
  }

  private void await(Node node) {
    new NodeEvacuation(in, node, Evacuation.Cause.DRAIN).await();
    in.out().println(VisibleText.message(NodeName.of(node) + " is drained."));
  }
}
