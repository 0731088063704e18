package io.swarmd.controlapi.access;

import io.swarmd.model.access.Rights;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The role that each gRPC method requires (docs/reference/teams/calls.md, 2.1). An unlisted method is for admins. A method that
 * is open to other roles must filter its own results, through {@code Calls} or {@code VisibleObjects}.
 */
public enum RequiredRole {

  /** Also users whom the policy does not know. */
  ANYBODY("everybody", rights -> true),
  ANY_ROLE("users whom the access policy names", Rights::isKnown),
  VIEWER("viewers", Rights::seesAll),
  MEMBER("members of teams", rights -> !rights.teams().isEmpty()),
  OPERATOR("operators", Rights::operator),
  ADMIN("admins", rights -> false);

  /** Each line has a role, a service, and methods of it. */
  private static final Map<String, RequiredRole> METHODS = parse("""
      ANYBODY docker.swarmkit.v1.Health Check
      ANY_ROLE docker.swarmkit.v1.Control GetNode ListNodes GetCluster ListClusters GetTask ListTasks
      ANY_ROLE docker.swarmkit.v1.Control GetService ListServices ListServiceStatuses GetNetwork ListNetworks
      ANY_ROLE docker.swarmkit.v1.Control GetSecret ListSecrets GetConfig ListConfigs GetVolume ListVolumes
      ANY_ROLE docker.swarmkit.v1.Control GetResource ListResources GetExtension
      MEMBER docker.swarmkit.v1.Control CreateService UpdateService RemoveService RemoveTask CreateNetwork RemoveNetwork
      MEMBER docker.swarmkit.v1.Control CreateSecret UpdateSecret RemoveSecret CreateConfig UpdateConfig RemoveConfig
      MEMBER docker.swarmkit.v1.Control CreateVolume UpdateVolume RemoveVolume UpdateResource
      OPERATOR docker.swarmkit.v1.Control UpdateNode RemoveNode
      ANY_ROLE docker.swarmkit.v1.Watch Watch
      ANY_ROLE swarmd.v1.Replica ReadObjects
      MEMBER docker.swarmkit.v1.Logs SubscribeLogs
      ANY_ROLE swarmd.v1.TaskConnections FindTask
      MEMBER swarmd.v1.TaskConnections Connect
      ANY_ROLE swarmd.v1.Waiting ExplainTasks
      VIEWER swarmd.v1.Waiting PreviewDrain
      ANY_ROLE swarmd.v1.Capacity ListNodeCapacities
      ANY_ROLE swarmd.v1.Usage ListUsage
      ANY_ROLE swarmd.v1.History ListEvents ListUsageHistory
      ANY_ROLE swarmd.v1.LocalVolumes ListLocalVolumes
      VIEWER swarmd.v1.LocalVolumes PlanDrain
      MEMBER swarmd.v1.VolumeHomes SetHome RemoveLocalVolume
      OPERATOR swarmd.v1.VolumeHomes MoveHomes DrainNodes
      ANY_ROLE swarmd.v1.BackupTargets ListBackupTargets
      MEMBER swarmd.v1.BackupTargets AddBackupTarget RemoveBackupTarget
      MEMBER swarmd.v1.VolumeBackups BackUpVolume RestoreVolume GetVolumeBackup ListVolumeBackups ReadDump
      MEMBER swarmd.v1.VolumeBackups UndoVolumeRestore CancelVolumeRun AcceptVolumeBackups PlanVolumeRun
      ANY_ROLE swarmd.v1.StackBackups ListStackData
      MEMBER swarmd.v1.StackBackups SetBackupPolicy BackUpStack TestStackBackups RestoreStack PlanStackRestore
      MEMBER swarmd.v1.StackBackups GetBackupOperation ListRestorePoints
      MEMBER swarmd.v1.Plans PlanServiceUpdate
      VIEWER swarmd.v1.Plans PlanAvailability
      VIEWER swarmd.v1.Evacuations PlanEvacuation GetEvacuation
      OPERATOR swarmd.v1.Evacuations StartEvacuation EndEvacuation
      ANY_ROLE swarmd.v1.Routes ListRoutes
      MEMBER swarmd.v1.Routes RetryCertificate
      ANY_ROLE swarmd.v1.Problems ListHiddenProblems
      ANY_ROLE swarmd.v1.Statuses ListStatuses
      MEMBER swarmd.v1.Audit ReadAudit
      ANYBODY swarmd.v1.Access GetRights
      ANY_ROLE swarmd.v1.ManagerNode Identify
      MEMBER swarmd.v1.ManagerNode UploadImage UploadDirectory
      MEMBER swarmd.v1.Stacks DeployStack UploadData ApplyStack RollBackStack DiffStack ExtendDeploy
      ANY_ROLE swarmd.v1.Stacks GetStackHistory
      MEMBER swarmd.v1.StackMounts PlanMounts
      MEMBER swarmd.v1.Access TestDeployment
      """);

  private final String audience;
  @SuppressWarnings("ImmutableEnumChecker") // all are pure
  private final Predicate<Rights> test;

  RequiredRole(String audience, Predicate<Rights> test) {
    this.audience = audience;
    this.test = test;
  }

  /** @param method its full name, such as {@code docker.swarmkit.v1.Control/GetNode} */
  public static RequiredRole of(String method) {
    return METHODS.getOrDefault(method, ADMIN);
  }

  /** The full names of the methods that are not for admins alone. */
  public static Set<String> listed() {
    return METHODS.keySet();
  }

  public boolean isHeldBy(Rights rights) {
    return rights.admin() || test.test(rights);
  }

  String audience() {
    return audience;
  }

  private static Map<String, RequiredRole> parse(String table) {
    return table.lines().map(line -> List.of(line.split(" "))).flatMap(words -> words.stream().skip(2)
            .map(method -> Map.entry(words.get(1) + "/" + method, valueOf(words.getFirst()))))
        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
