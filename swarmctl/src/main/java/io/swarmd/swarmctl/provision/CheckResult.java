package io.swarmd.swarmctl.provision;

import io.swarmd.model.address.IpAddress;
import io.swarmd.swarmctl.connection.DockerContext;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of {@code swarmd check}. Pure.
 *
 * @param problems all but the passed checks
 * @param remarks its other output
 */
record CheckResult(boolean hasFailed, List<Finding> problems, List<String> remarks) {

  /** @param peer the address of the node that it is about, or empty */
  record Finding(String level, String subject, String text, String peer, String fix) {}

  static CheckResult of(Replies output) {
    List<Finding> problems = output.all("line").stream().flatMap(line -> Replies.json(line).stream())
        .map(json -> new Finding(DockerContext.text(json, "level"), DockerContext.text(json, "subject"),
            DockerContext.text(json, "text"), DockerContext.text(json, "peer"), DockerContext.text(json, "fix")))
        .filter(finding -> !finding.level.equalsIgnoreCase("ok")).toList();
    List<String> remarks = output.all("line").stream().filter(line -> !line.isBlank() && Replies.json(line).isEmpty()).toList();
    return new CheckResult(output.has("failed"), problems, remarks);
  }

  /** For the user: each problem with its fix, and the remarks if no problem explains a failure. */
  List<String> lines() {
    boolean isExplained = !hasFailed || problems.stream().anyMatch(problem -> problem.level.equals("FAIL"));
    return Stream.concat(problems.stream().flatMap(problem -> Stream.of(
        "%-5s %-10s %s".formatted(problem.level, problem.subject, problem.text), " ".repeat(17) + "Fix: " + problem.fix)),
        isExplained ? Stream.empty() : remarks.stream()).toList();
  }

  boolean cannotReach(IpAddress node) {
    return problems.stream().anyMatch(problem -> problem.peer.equals(node.toString()));
  }

  boolean lacksEngine() {
    return concerns("Engine");
  }

  boolean concernsNetwork() {
    return concerns("manager") || concerns("nodes");
  }

  private boolean concerns(String subject) {
    return problems.stream().anyMatch(problem -> problem.subject.equals(subject));
  }
}
