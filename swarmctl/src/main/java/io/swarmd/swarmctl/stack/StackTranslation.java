package io.swarmd.swarmctl.stack;

import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Deploy;
import io.swarmd.compose.project.Project;
import io.swarmd.model.network.NetworkConflicts;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.swarmctl.command.Invocation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Turns a project into the request of a deploy. Some of that depends on the stack as it is now: for example, a mount keeps its
 * kind. Problems are reported together, each with its file and line.
 */
final class StackTranslation {

  private final Invocation in;
  private final Project project;
  private final List<Problem> problems = new ArrayList<>();
  private final List<Problem> warnings = new ArrayList<>();
  private final Map<String, String> dataDirectories = new LinkedHashMap<>();
  private final List<DirectoryUpload> uploads = new ArrayList<>();
  private final StackSpecs wanted;

  /** Needs no manager yet. */
  StackTranslation(Invocation in, Project project) {
    this.in = in;
    this.project = project;
    this.wanted = new StackSpecs(project, problems);
    in.warn(wanted.warnings.stream().map(Problem::toString).toList());
    DeployReport.failOn(problems);
  }

  StackSpecs specs() {
    return wanted;
  }

  /** The objects that a team member would deploy. Queries no registry and builds no image. */
  static TestDeploymentRequest forMember(Invocation in, Project project) {
    StackTranslation translation = new StackTranslation(in, project);
    StoredStack stored = new StoredStack(in, project, translation.wanted);
    translation.translate(stored, stored.allowedPaths().orElse(Set.of())::contains);
    DeployReport.failOn(translation.problems);
    DeployStackRequest request = translation.request().build();
    return DeployRequests.objects(request)
        .addAllServices(DeployRequests.specs(request).stream().map(DeployRequests::withPlaceholder).toList()).build();
  }

  /** Completes the specs for this cluster and this machine. */
  void adaptTo(StoredStack stored) {
    Optional<Set<Path>> allowed = stored.allowedPaths();
    translate(stored, path -> allowed.isPresent() ? allowed.get().contains(path) : in.isOnManager());
    FirstHealthCheck.addLabels(wanted.services);
    ComposeDefaults.addLabels(wanted, stored);
    in.warn(wanted.networks.values().stream().filter(network -> !stored.hasNetwork(network.getAnnotations().getName()))
        .flatMap(network -> NetworkConflicts.withRoutes(network, stored::nodes).stream()).toList());
    problems.addAll(new DeployCheck(project, wanted, stored).problems());
    DeployReport.failOn(problems);
  }

  private void translate(StoredStack stored, Predicate<Path> mayUseInPlace) {
    wanted.services.replaceAll((name, spec) -> withStoredMode(name, spec, stored));
    ProjectBinds binds = new ProjectBinds(project, wanted, stored, mayUseInPlace, problems);
    binds.translate();
    warnings.addAll(binds.warnings);
    dataDirectories.putAll(binds.dataDirectories);
    uploads.addAll(binds.uploads());
  }

  /** The large directories that the services mount. */
  List<DirectoryUpload> uploads() {
    return uploads;
  }

  DeployStackRequest.Builder request() {
    DeployStackRequest.Builder request = DeployStackRequest.newBuilder().addAllNetworks(wanted.networks.values())
        .addAllVolumes(wanted.volumes.values()).addAllSecrets(wanted.secrets.values()).addAllConfigs(wanted.configs.values())
        .putAllDataDirectories(dataDirectories);
    ApplyStackRequest.Builder apply = request.getApplyBuilder().setStack(project.name());
    project.inactiveServices().forEach(key -> apply.addNotPruned(ServiceTranslation.name(project, key)));
    for (ServiceSpec spec : wanted.services.values()) {
      apply.addServicesBuilder().setSpec(spec).setCountSource(wanted.countSource(spec));
      spec.getTask().getContainer().getMountsList().stream().filter(mount -> ProjectBind.isInProject(project, mount))
          .forEach(mount -> request.addProjectPaths(mount.getSource()));
    }
    return request;
  }

  /** What is worth knowing about an accepted deploy. */
  List<String> warnings(StoredStack stored) {
    List<Problem> all = new ArrayList<>(bridgeWarnings(stored));
    if (stored.nodes().size() > 1) {
      all.addAll(new GroupLabels(project).socketWarnings(wanted));
    }
    all.addAll(warnings);
    return Stream.concat(all.stream().distinct().map(Problem::toString), replicaResets(stored).stream()).toList();
  }

  private List<Problem> bridgeWarnings(StoredStack stored) {
    List<Problem> found = new ArrayList<>();
    project.networks().forEach((key, network) -> {
      String name = StackSpecs.name(network);
      if (network.driver().equals(Optional.of(StackSpecs.BRIDGE)) && wanted.networks.containsKey(name)
          && !stored.hasNetwork(name)) {
        found.add(project.problem("is bridge, which connects the containers of one machine only: the stack gets an overlay "
            + "network; write overlay, or leave it out", "networks", key, "driver"));
      }
    });
    return found;
  }

  /** A file without {@code replicas} resets a count that somebody has set. */
  private List<String> replicaResets(StoredStack stored) {
    List<String> resets = new ArrayList<>();
    for (Service service : stored.services()) {
      String name = StoredStack.name(service);
      ServiceSpec spec = wanted.services.get(name);
      boolean hasDefaultCount =
          spec != null && wanted.source(name).deploy().replicas().isEmpty() && !Scaling.isSet(spec.getAnnotations());
      if (hasDefaultCount && !service.getSpec().getReplicated().equals(spec.getReplicated())) {
        resets.add("service " + name + " is scaled from " + service.getSpec().getReplicated().getReplicas() + " to "
            + spec.getReplicated().getReplicas() + ", as the file sets no deploy.replicas");
      }
    }
    return resets;
  }

  /**
   * Earlier releases did not turn a service into a job if only services with a profile wait for it. A mode cannot change, so it
   * is kept; others can wait for the service if it is not restarted after success.
   */
  private ServiceSpec withStoredMode(String name, ServiceSpec spec, StoredStack stored) {
    Service service = stored.service(name).orElse(Service.getDefaultInstance());
    Deploy deploy = wanted.source(name).deploy();
    if (!service.getSpec().hasReplicated() || !spec.hasReplicatedJob() || deploy.mode().isPresent()) {
      return spec;
    }
    ServiceSpec.Builder kept = spec.toBuilder();
    kept.getReplicatedBuilder().setReplicas(spec.getReplicatedJob().getTotalCompletions());
    if (deploy.restart().isEmpty() && deploy.restartPolicy().isEmpty()) {
      kept.getTaskBuilder().clearRestart();
    }
    boolean isAwaited = wanted.services.values().stream().map(ServiceSpec::getAnnotations)
        .anyMatch(other -> StartOrder.of(other).stream().anyMatch(dependency -> dependency.name(other).equals(name)
            && dependency.condition() == StartOrder.Condition.SERVICE_COMPLETED_SUCCESSFULLY));
    return isAwaited && RestartRule.of(kept.getTask()).condition() == RestartPolicy.RestartCondition.ANY ? spec : kept.build();
  }
}
