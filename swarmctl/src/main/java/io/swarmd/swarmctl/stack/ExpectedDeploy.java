package io.swarmd.swarmctl.stack;

import io.swarmd.api.v1.PrepareDeployRequest;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.service.progress.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Predicts a deploy before anything is known of the cluster. A wrong prediction only costs further calls. */
final class ExpectedDeploy {

  private ExpectedDeploy() {}

  static PrepareDeployRequest.Builder of(Invocation in, Project project, StackSpecs inFiles) {
    boolean isOnNode = in.usesUnixSocket();
    StackSpecs wanted = new StackSpecs(inFiles);
    StoredStack nothing = new StoredStack();
    List<Problem> problems = new ArrayList<>();
    ProjectBinds binds = new ProjectBinds(project, wanted, nothing, _ -> isOnNode, false, Optional::empty, problems);
    binds.translate();
    FirstHealthCheck.waitFor(wanted.services);
    ComposeDefaults.addLabels(wanted, nothing);

    PrepareDeployRequest.Builder request = PrepareDeployRequest.newBuilder().addAllSecrets(StoredStack.names(project.secrets()))
        .addAllConfigs(StoredStack.names(project.configs())).addAllSeeds(binds.newSeeds).setOnManager(isOnNode)
        .setKeepData(in.on(StackCommands.KEEP_DATA.name())).setWaits(Progress.isWanted(in));
    wanted.services.forEach((name, spec) -> {
      request.putCountSources(name, wanted.countSource(spec));
      spec.getTask().getContainer().getMountsList().stream().filter(mount -> StackVolumes.isInProject(project, mount))
          .forEach(mount -> request.addProjectPaths(mount.getSource()));
    });
    TestDeploymentRequest objects = new DeployCheck(project, wanted, nothing, problems).request();
    boolean fits = objects.getSerializedSize() <= DeployCheck.MAX_REQUEST_BYTES;
    return fits && problems.isEmpty() && !in.on(StackCommands.DRY_RUN.name()) ? request.setObjects(objects) : request;
  }
}
