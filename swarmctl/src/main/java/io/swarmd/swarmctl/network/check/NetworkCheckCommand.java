package io.swarmd.swarmctl.network.check;

import io.swarmd.api.Cluster;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Network;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.CheckedWay;
import io.swarmd.api.v1.CheckedWay.State;
import io.swarmd.api.v1.NetworkCheck;
import io.swarmd.api.v1.UntestedNode;
import io.swarmd.api.v1.WayFault;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.DataPathPort;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.CommandExit;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.OutputFormat;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.network.check.Probes.Outcome;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.NameList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends packets between all nodes of a network, and reports the paths that fail. */
public final class NetworkCheckCommand {

  /** The exit code when a path does not carry packets. */
  private static final int FAULTY = 1;
  /** From this number of paths on, the table has only those that fail. */
  private static final int MAX_SHOWN = 100;
  private static final double MICROSECONDS = 1000;

  private NetworkCheckCommand() {}

  public static Command command() {
    return Command.of("check", "Test connectivity between all nodes of a network", "<network ID>",
        ArgumentRule.one("network ID missing", "check command takes exactly 1 argument"), List.of(Output.FORMAT),
        NetworkCheckCommand::run);
  }

  private static void run(Invocation in) {
    OutputFormat.of(in); // rejects an invalid format before the test
    Network network = Objects.network(in.control(), in.argument());
    if (!NetworkTraits.overlay(network) || NetworkTraits.ingress(network)) {
      throw new CommandException("network " + in.argument() + " does not connect tasks across nodes: specify another network");
    }
    Map<String, NodeAddresses> nodes = nodes(in);
    TestedTasks tasks = TestedTasks.of(network, in.listTasks(ListTasksRequest.Filters.newBuilder()
        .addDesiredStates(TaskState.RUNNING).addDesiredStates(TaskState.COMPLETE)), nodes.keySet());
    Map<String, Outcome> outcomes = new Probes(in, tasks).run(tasks.nodes().stream()
        .filter(id -> nodes.get(id).canTest() && !tasks.targets(id).isEmpty()).toList());
    NetworkCheck check = new Summary(network, nodes, tasks, outcomes, dataPort(in)).check();
    if (check.getWaysCount() == 0) {
      throw new CommandException("nothing was tested in network " + in.argument() + ": "
          + untested(check).collect(Collectors.joining("; ")));
    }
    Output.one(in, check, () -> print(in, check));
    if (check.getWaysList().stream().anyMatch(path -> path.getState() != State.CARRIES)) {
      throw new CommandExit(FAULTY);
    }
  }

  private static Map<String, NodeAddresses> nodes(Invocation in) {
    return in.listNodes().stream()
        .map(node -> new NodeAddresses(in.resolveNames() && !Names.of(node).isEmpty() ? Names.of(node) : node.getId(), node))
        .collect(Collectors.toMap(NodeAddresses::id, node -> node));
  }

  private static int dataPort(Invocation in) {
    return in.control().listClusters(ListClustersRequest.getDefaultInstance()).getClustersList().stream()
        .map(Cluster::getVXLANUDPPort).filter(port -> port != 0).findFirst().orElse(DataPathPort.DEFAULT);
  }

  private static void print(Invocation in, NetworkCheck check) {
    List<CheckedWay> shown = check.getWaysCount() <= MAX_SHOWN ? check.getWaysList()
        : check.getWaysList().stream().filter(path -> path.getState() != State.CARRIES).toList();
    if (!shown.isEmpty()) {
      Columns table = Columns.table(2, "From", "To", "Time", "Result");
      shown.forEach(path -> table.line(path.getFromNode(), path.getToNode(), time(path), result(path)));
      table.print(in.out(), in.terminalWidth());
    }
    if (shown.size() < check.getWaysCount()) {
      in.out().println(check.getWaysCount() - shown.size() + " paths are working: --format json shows them all");
    }
    section(in, "Likely causes", check.getFaultsList().stream().map(WayFault::getText).toList());
    section(in, "Not tested", untested(check).toList());
  }

  private static String result(CheckedWay path) {
    String result = switch (path.getState()) {
      case CARRIES -> "ok";
      case ONLY_SMALL -> "only small packets pass";
      default -> "no answer";
    };
    return path.getDetail().isEmpty() ? result : result + " (" + path.getDetail() + ")";
  }

  private static String time(CheckedWay path) {
    return path.getMicroseconds() == 0 ? "" : String.format(Locale.ROOT, "%.1f ms", path.getMicroseconds() / MICROSECONDS);
  }

  private static void section(Invocation in, String title, List<String> lines) {
    if (!lines.isEmpty()) {
      in.out().println();
      in.out().println("===> " + title);
      lines.forEach(in.out()::println);
    }
  }

  /** Returns a line for each reason, with its nodes. */
  private static Stream<String> untested(NetworkCheck check) {
    return check.getUntestedList().stream().collect(Collectors.groupingBy(UntestedNode::getReason, LinkedHashMap::new,
        Collectors.mapping(UntestedNode::getNode, Collectors.toList()))).entrySet().stream()
        .map(each -> "from " + NameList.of(each.getValue()) + ": " + each.getKey());
  }
}
