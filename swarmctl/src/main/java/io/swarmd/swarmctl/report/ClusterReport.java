package io.swarmd.swarmctl.report;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ReadObjectsRequest;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.ProgramVersion;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.connection.SshTarget;
import io.swarmd.swarmctl.provision.MachineDiagnosis;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The content of {@code cluster report}. A part that cannot be read is listed as missing, and does not stop the others. */
final class ClusterReport {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

  private final Invocation in;
  private final TextFilter texts = new TextFilter();
  /** Both are by file name, and not filtered yet. */
  private final Map<String, List<? extends Message>> objects = new TreeMap<>();
  private final Map<String, List<String>> logs = new TreeMap<>();
  /** The error of each missing part. */
  private final Map<String, String> missing = new TreeMap<>();

  private ClusterReport(Invocation in) {
    this.in = in;
  }

  /** Returns a zip archive. Fails only if nothing at all can be read. */
  static byte[] create(Invocation in, List<SshTarget> machines) throws IOException {
    ClusterReport report = new ClusterReport(in);
    report.readSwarm();
    machines.forEach(report::readMachine);
    if (report.objects.isEmpty() && report.logs.isEmpty()) {
      throw new CommandException("nothing could be read: name machines that ssh can reach, such as root@server1");
    }
    return report.archive();
  }

  private void readSwarm() {
    attempt("objects, status and events", () -> {
      for (String kind : List.of("node", "service", "task", "network")) {
        objects.put(kind + "s", replicated(kind));
      }
      read("status", () -> List.of(
          in.statuses().withDeadlineAfter(TIMEOUT).listStatuses(ListStatusesRequest.getDefaultInstance())));
      read("events", () ->
          in.history().withDeadlineAfter(TIMEOUT).listEvents(ListEventsRequest.getDefaultInstance()).getEventsList());
      attempt("reachability of managers", () -> objects.put("nodes",
          in.control().withDeadlineAfter(LEADER_TIMEOUT).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList()));
    });
  }

  private void read(String name, Supplier<List<? extends Message>> call) {
    attempt(name, () -> objects.put(name, call.get()));
  }

  /** The manager's own copy needs no leader. */
  private List<Message> replicated(String kind) {
    List<Message> found = new ArrayList<>();
    ReplicaGrpc.newBlockingStub(in.channel()).withDeadlineAfter(TIMEOUT)
        .readObjects(ReadObjectsRequest.newBuilder().addKinds(kind).build()).forEachRemaining(part -> part.getObjectsList()
            .forEach(object -> found.add((Message) object.getField(object.getDescriptorForType().findFieldByName(kind)))));
    return found;
  }

  private void readMachine(SshTarget target) {
    String name = target.url().substring(SshTarget.SCHEME.length());
    in.err().println(name + ": reading its log, and running swarmd check");
    texts.allow(target.host());
    attempt(name, () -> {
      MachineDiagnosis machine = MachineDiagnosis.of(in, target);
      machine.versions().forEach(line -> Stream.of(line.split("[ ()]+", -1)).forEach(texts::allow));
      String directory = "machines/" + name.replaceAll("[^\\w.@-]", "_") + "/";
      logs.putAll(Map.of(directory + "versions.txt", machine.versions(), directory + "daemon.log", machine.log(),
          directory + "check.txt", machine.check()));
    });
  }

  private void attempt(String part, Runnable reading) {
    try {
      reading.run();
    } catch (StatusRuntimeException | CommandException failure) {
      String reason = failure instanceof StatusRuntimeException call ? FailureReason.of(call.getStatus()) : failure.getMessage();
      in.warn(List.of("the report lacks " + part + ": " + reason));
      missing.put(part, reason);
    }
  }

  private byte[] archive() throws IOException {
    FieldFilter fields = new FieldFilter(texts);
    objects.values().forEach(list -> list.forEach(fields::learn));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      add(zip, "summary.txt", summary());
      for (var file : objects.entrySet()) {
        add(zip, file.getKey() + ".jsonl", file.getValue().stream().map(fields::filter).map(Output::jsonLine));
      }
      for (var file : logs.entrySet()) {
        add(zip, file.getKey(), file.getValue().stream().map(texts::filterLine));
      }
    }
    return bytes.toByteArray();
  }

  private Stream<String> summary() {
    List<String> lines = new ArrayList<>(List.of("Created: " + in.now(), "swarmctl " + ProgramVersion.TEXT + ", Java "
        + Runtime.version() + ", " + System.getProperty("os.name") + " " + System.getProperty("os.arch")));
    objects.getOrDefault("nodes", List.of()).stream().map(Node.class::cast).forEach(node -> lines.add(
        "Node %s: %s, %s, swarmd %s, Engine %s".formatted(NodeName.of(node), node.getRole(), node.getStatus().getState(),
            node.getDescription().getVersion(), node.getDescription().getEngine().getEngineVersion())));
    missing.forEach((part, reason) -> lines.add("Missing: " + part + ": " + texts.filter(reason)));
    return lines.stream();
  }

  private static void add(ZipOutputStream zip, String name, Stream<String> lines) throws IOException {
    zip.putNextEntry(new ZipEntry("swarmd-report/" + name));
    zip.write(lines.map(line -> line + "\n").collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
  }
}
