package io.swarmd.swarmctl.engine;

import io.swarmd.api.Node;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.model.platform.PlatformMatch;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.DockerHost;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The Engine that builds a stack's images.
 *
 * @param architecture its own, as images name it
 */
public record BuildEngine(DockerProgram docker, String architecture) {

  /** Prefers the manager's, which needs neither an upload nor emulation, but is for admins. Empty if none responds. */
  public static Optional<BuildEngine> choose(Invocation in, DockerProgram docker) {
    Optional<DockerHost> manager = in.dockerHost();
    return manager.filter(_ -> isAdmin(in)).map(docker::at).flatMap(BuildEngine::probe)
        .or(() -> probe(manager.map(docker::apartFrom).orElse(docker)));
  }

  private static Optional<BuildEngine> probe(DockerProgram docker) {
    return docker.query("version", "--format", "{{.Server.Arch}}").map(architecture -> new BuildEngine(docker, architecture));
  }

  private static boolean isAdmin(Invocation in) {
    return in.access().getRights(GetRightsRequest.getDefaultInstance()).getAdmin();
  }

  /** The platform of most nodes, if none of them has this Engine's architecture. */
  public Optional<String> crossPlatform(List<Node> nodes) {
    List<String> all = architectures(nodes);
    return all.contains(architecture) ? Optional.empty() : all.stream().distinct()
        .max(Comparator.comparingInt(each -> Collections.frequency(all, each))).map("linux/"::concat);
  }

  /** Of each node that reports one, sorted. */
  public static List<String> architectures(List<Node> nodes) {
    return nodes.stream().map(node -> node.getDescription().getPlatform().getArchitecture()).filter(name -> !name.isEmpty())
        .map(name -> name.startsWith("armv") ? "arm" : PlatformMatch.normalisedArchitecture(name)).sorted().toList();
  }
}
