package io.swarmd.swarmctl.stack;

import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Project;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds the attributes that contradict the cluster. Managers would reject them too, but could not name their lines. */
record DeployCheck(Project project, StackSpecs wanted, StoredStack stored) {

  List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    project.networks().forEach((key, network) -> {
      String name = StackSpecs.name(network);
      if (network.external() && !stored.hasNetwork(name)) {
        problems.add(project.problem("is external, but there is no network " + name
            + ": create it first with swarmctl network create --driver overlay --name " + name, "networks", key));
      }
    });
    project.services().values().forEach(service -> service.networking().networkMode()
        .filter(mode -> !mode.equals("none") && !GroupLabels.isShared(mode) && !stored.hasNetwork(mode))
        .ifPresent(mode -> problems.add(
            project.problem("is " + mode + ", which this cluster does not have", "services", service.name(), "network_mode"))));
    problems.addAll(missing("secrets", project.secrets(), stored.externalSecrets()));
    problems.addAll(missing("configs", project.configs(), stored.externalConfigs()));
    wanted.services.forEach((name, spec) -> {
      if (stored.service(name).filter(old -> old.getSpec().getModeCase() != spec.getModeCase()).isPresent()) {
        problems.add(project.problem(wanted.source(name), "cannot change its mode: remove service " + name + " first"));
      }
    });
    return problems;
  }

  private List<Problem> missing(String kind, Map<String, FileObject> objects, List<String> present) {
    List<Problem> problems = new ArrayList<>();
    objects.forEach((key, object) -> {
      if (object.external() && !present.contains(object.name())) {
        problems.add(
            project.problem("is external, but there is no such object " + object.name() + ": create it first", kind, key));
      }
    });
    return problems;
  }
}
