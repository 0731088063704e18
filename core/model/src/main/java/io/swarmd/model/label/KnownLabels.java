package io.swarmd.model.label;

import static io.swarmd.model.label.Label.MemberAccess.CHECKED;
import static io.swarmd.model.label.Label.MemberAccess.FREE;
import static io.swarmd.model.label.Label.SWITCH;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.engine.EngineApi;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.files.Upload;
import io.swarmd.model.image.PruneRecord;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.log.PastTasks;
import io.swarmd.model.loss.NodeLossLabel;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.network.NetworkDrivers;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.ExecutorFailure;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.WebLogin;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.ranking.NodeRanking;
import io.swarmd.model.release.UpgradeHeartbeat;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.route.HaproxyInstallation;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.ScalingTarget;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.schedule.ThirdPartyProgram;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.status.DamagedFileRules;
import io.swarmd.model.task.DockerSocketMount;
import io.swarmd.model.task.ShownTask;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists all labels that begin with {@code swarmd.}. Validation, warnings, the rules for teams, versions and upgrades, shell
 * completion and the tables of docs/reference/labels.md come from this list. A name is a constant of the class that reads the
 * label, so that this class is loaded only when it is needed.
 */
public final class KnownLabels {

  // Several modules read these three.
  public static final String RELAY = "swarmd.relay";
  public static final String ATTACHMENT = "swarmd.attachment";
  public static final String COPIED_FOR = "swarmd.copied-for";

  /** Of several problems, messages name the first in this order. Settings that a node may lack come before the others. */
  private static final List<Label> ALL = List.of(
      service(HostAddresses.LABEL, "`127.0.0.1`", "opens published [ports on one address](#ports-on-one-address) only")
          .members(FREE).validatedBy(HostAddresses::validate).replacesTasksUnless(HostAddresses::same),
      service(StartOrder.LABEL, "`db:service_healthy,cache`",
          "starts the service [after others](../services/services.md#start-order)")
          .members(CHECKED).validatedBy(spec -> StartOrder.validate(spec.getAnnotations())),
      service(PackedFiles.LABEL, "`/etc/nginx/conf.d`", "unpacks the configs and secrets with these targets; `swarmctl stack "
          + "deploy` sets it for [mounted directories](compose-files/deploys.md#10-files-beside-the-compose-file)")
          .members(FREE).replacesTasksUnless((_, _) -> false),
      service(SecretVariables.LABEL, "`DB_PASSWORD=db_password,KEY=api_key`",
          "gives it [secrets as environment variables](../services/secrets.md#as-environment-variables)")
          .members(FREE).validatedBy(SecretVariables::validate),
      service(Route.LABEL, "`shop.example.com`, `shop.example.com:3000/api`", "gives it [host names](../services/routes.md)")
          .members(CHECKED).advised().validatedBy(Route::validate),
      service(RouteProxy.LABEL, "", "marks the proxy service"),

      service(OneOff.LABEL, "", "marks the job of a [one-off command](../services/one-off.md)")
          .members(FREE).validatedBy(OneOff::validate),
      service(PlacementGroup.LABEL, "`media`", "runs it [on one node](../services/placement.md#groups) with its group")
          .members(CHECKED).validatedBy(PlacementGroup::validate)
          .replacesTasksUnless((_, _) -> false),
      namespace(SharedNamespace.NETWORK, "network").members(CHECKED),
      namespace(SharedNamespace.IPC, "IPC"),
      namespace(SharedNamespace.PID, "PID"),
      service(FixedAddresses.LABEL, "`172.20.0.53`", "gives its task [fixed addresses](orchestration/groups.md#fixed-addresses)")
          .members(CHECKED).validatedBy(FixedAddresses::validate)
          .replacesTasksUnless((_, _) -> false),
      setting(ContainerSetting.GPUS, "`all`, `2`, `device=0,1`", "gives it [GPUs](../services/devices.md)").members(CHECKED),
      setting(ContainerSetting.DEVICES, "`/dev/dri`", "gives it [devices](../services/devices.md)").members(CHECKED),
      setting(ContainerSetting.PRIVILEGED, SWITCH, "runs it privileged"),
      setting(ContainerSetting.RUNTIME, "`nvidia`", "OCI runtime"),
      setting(ContainerSetting.DEVICE_CGROUP_RULES, "`c 1:3 mr,a 7:* rmw`", "rules for access to devices"),
      setting(ContainerSetting.SHM_SIZE, "`64m`", "size of `/dev/shm`").members(FREE),
      setting(ContainerSetting.IPC, "`host`, `private`, `shareable`, `none`", "IPC namespace").members(CHECKED),
      setting(ContainerSetting.PID, "`host`", "PID namespace"),
      setting(ContainerSetting.USERNS_MODE, "`host`", "user namespace"),
      setting(ContainerSetting.UTS, "`host`", "UTS namespace"),
      setting(ContainerSetting.NETWORK_MODE, "`none`", "isolates a service without networks").members(FREE),
      setting(ContainerSetting.CGROUP, "`host`, `private`", "cgroup namespace").members(CHECKED),
      setting(ContainerSetting.CGROUP_PARENT, "`batch.slice`", "parent cgroup"),
      setting(ContainerSetting.DOMAINNAME, "`example.com`", "domain name").members(FREE),
      setting(ContainerSetting.STORAGE_OPT, "`size=20G`", "options of the storage driver"),
      setting(ContainerSetting.ANNOTATIONS, "`team=blue,tier=2`", "OCI annotations"),
      setting(ContainerSetting.BLKIO_CONFIG, "`weight=300,device_read_bps=/dev/sda:12m`",
          "block I/O; also `weight_device`, `device_read_iops`, `device_write_bps`, `device_write_iops`"),
      setting(ContainerSetting.OOM_KILL_DISABLE, SWITCH, "disables the OOM killer"),
      setting(ContainerSetting.CPUSET, "`0-3,6`", "CPUs to run on"),
      setting(ContainerSetting.CPU_SHARES, "a number", "CPU weight"),
      setting(ContainerSetting.CPU_PERIOD, "microseconds", "CFS period"),
      setting(ContainerSetting.CPU_QUOTA, "microseconds", "CFS quota"),
      setting(ContainerSetting.CPU_RT_PERIOD, "microseconds", "real-time period"),
      setting(ContainerSetting.CPU_RT_RUNTIME, "microseconds", "real-time runtime"),
      setting(ContainerSetting.CPU_COUNT, "a number", "CPUs, on Windows"),
      setting(ContainerSetting.CPU_PERCENT, "a number", "share of the CPUs, on Windows"),
      setting(ContainerSetting.SELINUX, "`z`, `Z`, `/data:z`", "relabels all bind mounts, or the one at `/data`"),
      // A running container has its directories already, so a change replaces no task.
      settingForNewTasks(ContainerSetting.CREATE_HOST_PATH, "`true`, `/data`",
          "creates missing directories of all bind mounts, or of the one at `/data`").members(FREE),

      mounts(VolumeNames.UNPINNED,
          "gives all its mounts, or those at these targets, no [home](../services/local-volumes.md#which-volumes-are-pinned)"),
      mounts(BackupLabels.EXCLUDED_MOUNTS, "leaves these mounts out of [its stack's backups](../services/stack-backups.md)"),
      mounts(BackupLabels.LIVE_MOUNTS, "its stack's backups read these mounts without a pause"),
      option(ServiceOption.STOPPED, SWITCH, "stops all tasks until the label is removed")
          .unversioned().rejectedUnless(KnownLabels::isBoolean, "is neither true nor false"),
      schedule(Schedule.LABEL, "`0 3 * * *`", "runs the service [on a schedule](../services/schedules.md)")
          .validatedBy(spec -> Schedule.validate(spec.getAnnotations())),
      schedule(Schedule.ZONE, "`Europe/Berlin`", "time zone of the schedule"),
      schedule(Schedule.OVERLAP, "`skip`, `replace`", "action if the previous run is still in progress"),
      schedule(Schedule.LATE, "`1h`", "how late a missed run may start"),
      service(TimeLimit.LABEL, "`10m`", "fails a job's run that [takes longer](../services/schedules.md#timeouts)")
          .members(FREE).validatedBy(TimeLimit::validate),
      service(Sticky.LABEL, "`true`, `move`, `false`",
          "keeps each slot [with its data](../services/local-volumes.md#sticky-replicas)")
          .members(CHECKED).unversioned().validatedBy(Sticky::validate),
      service(NodeLoss.LABEL, "`replace`, `wait`, `at-most-one`",
          "what happens to its tasks when [their node is lost](../operate/outages.md#lost-nodes)")
          .members(FREE).validatedBy(NodeLossLabel::validate)
          .replacesTasksUnless(NodeLossLabel::isSameForNodes),
      scaling(ScalingTarget.Kind.CPU.label(), "`70%`", "[scales the service](../services/scaling.md) to this CPU usage")
          .validatedBy(Scaling::validate),
      scaling(ScalingTarget.Kind.MEMORY.label(), "`70%`", "scales the service to this memory usage"),
      scaling(ScalingTarget.Kind.REQUESTS.label(), "`50`", "scales the service to this many requests a second for each task"),
      scaling(Scaling.MIN, "a number", "minimum replicas"),
      scaling(Scaling.MAX, "a number", "maximum replicas"),
      option(ServiceOption.AVOID, "`spot`, `disk=slow`", "uses nodes with that label only if no other node fits")
          .rejectedUnless(value -> NodeRanking.Avoided.parse(value).isPresent(),
              "is not a node label, write LABEL or LABEL=VALUE"),
      rollout(RolloutPolicy.CANARY, "`1`, `10%`", "tries a new version on [canaries](../services/canaries.md)")
          .advised().validatedBy(RolloutPolicy::validate),
      rollout(RolloutPolicy.FOR, "`10m`", "promotes the new version after this time"),
      rollout(RolloutPolicy.ON_FAILURE, "`rollback`, `pause`", "action if the new version fails"),
      rollout(RolloutPolicy.ERRORS, "`route`, `9090/metrics errors_total requests_total`",
          "compares the error rates of the versions"),
      rollout(RolloutPolicy.UPDATE, "`blue-green`", "starts a new version alongside the old one").advised(),
      rollout(RolloutPolicy.KEEP_OLD, "`10m`", "how long to keep the old tasks of a blue-green update"),
      rollout(RolloutPolicy.PROMOTE, "`true`", "promotes the waiting version; is not stored"),

      service(DeployLabels.VERIFY, "`false`, `true`",
          "excludes it from the [verification of deploys](../services/deploys.md), or includes it despite its update config")
          .members(FREE)
          .rejectedUnless(KnownLabels::isBoolean, "is neither true nor false"),
      service(DeployLabels.TIMEOUT, "`10m`", "how long a new version may take to serve; by default 3 minutes, unless it migrates")
          .members(FREE)
          .rejectedUnless(value -> DeployLabels.parseTimeout(value).isPresent(), "is not a duration such as 90s or 10m"),
      service(DeployLabels.PATH, "`/health`, `none`", "the path that deploys request from its tasks; the default is `/`")
          .members(FREE)
          .rejectedUnless(DeployLabels::isPath, "is neither none nor a path such as /health"),
      option(ServiceOption.SHARED_VOLUMES, SWITCH,
          "allows a [second writer](../services/local-volumes.md#second-writers) on its volumes").unversioned(),
      option(ServiceOption.NO_OOM_SCORE, SWITCH, "gives new tasks no [default OOM score](../operate/node-pressure.md#defaults)"),
      option(ServiceOption.REBALANCE, SWITCH, "moves running tasks to nodes that are new or came back"),
      option(ServiceOption.REPLACE_AT_ONCE, SWITCH, "replaces the tasks of a removed node without the restart delay"),
      option(ServiceOption.WARN_OF_UNKNOWN_LABELS, SWITCH, "warns if a constraint names a label that no node has"),
      option(ServiceOption.SPREAD_BY_RESERVATION, SWITCH, "prefers the least reserved of nodes with equal task counts"),
      option(ServiceOption.UNLABELLED_LAST, SWITCH, "uses nodes without the labels of its spread preferences last"),
      option(ServiceOption.WAIT_FOR_HEALTH, SWITCH, "does not stop a task as unhealthy before its first successful health check")
          .unversioned(),
      option(ServiceOption.MAY_COMPLETE, SWITCH, "does not restart a task that exits with 0 by itself").unversioned(),
      option(ServiceOption.CONTAINER_NAME, "`db`", "names its container for `docker exec` and similar commands").unversioned(),
      new Label(FixedAddresses.RESERVED_LABEL, Target.NETWORK, "`172.20.0.53`", "assigns these addresses only on request"),
      new Label(SharedNamespace.JOINED_LABEL, Target.CONTAINER, "", "the containers whose namespaces it shares"),
      option(ServiceOption.REGISTRY_ONLY, SWITCH, "pulls the image from the registry, never from another node"),
      option(ServiceOption.BUILT_IMAGE, "the service's image",
          "keeps tasks off stock Docker Engines; managers set it if no registry has the image"),

      new Label(VolumeNames.LABEL, Target.VOLUME, SWITCH,
          "`false` gives a local volume no [home](../services/local-volumes.md): its tasks start on any node"),
      new Label(Upload.LABEL, Target.VOLUME, SWITCH,
          "nodes fill it with an [uploaded directory](compose-files/uploads.md); `swarmctl stack deploy` sets it"),
      new Label(BackupLabels.SCHEDULE, Target.VOLUME, "`0 3 * * *`",
          "[backs it up](../services/volume-backups.md) at these times"),
      new Label(BackupLabels.TO, Target.VOLUME, "`offsite`", "the target of its backups"),
      new Label(BackupLabels.KEEP, Target.VOLUME, "`7d,4w`, `10`", "backup retention"),
      new Label(BackupLabels.HOW, Target.VOLUME, "`pause`, `stop`, `live`, `pg_dump shop`", "backup mode or dump command"),
      new Label(BackupLabels.MAX_DOWNTIME, Target.VOLUME, "`10m`", "how long a backup may keep tasks stopped or paused"),
      new Label(RELAY, Target.NODE, SWITCH, "forwards encrypted traffic between nodes that cannot reach each other"),
      new Label(UpgradeHeartbeat.LABEL, Target.CLUSTER, "", "the heartbeat period to restore after an upgrade"),
      new Label(PruneRecord.LABEL, Target.NODE, SWITCH,
          "`false` keeps [old images](../services/images.md#automatic-pruning) when its disk fills; on the cluster, "
              + "for all nodes"),
      new Label(RegistryLogin.LABEL, Target.SECRET, "`ghcr.io`", "makes the secret the swarm's login for this registry"),

      new Label(TargetSecrets.LABEL, Target.SECRET, "", "marks the internal secret of a backup target"),
      reported(NetworkLabels.CARRIES, "`overlay` if the node supports overlay networks, else `none`"),
      reported(NetworkLabels.MISSING, "why it supports no overlay networks"),
      reported(NetworkLabels.PORTS_MISSING, "why published ports may be unreachable"),
      reported(NetworkLabels.PORTS_BUSY, "the published ports that other programs use"),
      reported(NetworkLabels.BROKEN_PATHS, "the ready nodes that its probes do not reach"),
      reported(NetworkLabels.ENCRYPTS, "`wireguard` if it can encrypt networks, else `none`"),
      reported(NetworkLabels.ENCRYPTS_MISSING, "why it cannot encrypt"),
      reported(NetworkLabels.IPV6, "`none` if its kernel lacks IPv6"),
      reported(NetworkLabels.ADDRESS, "its data path address"),
      reported(DiskLabels.FREE, "its free disk space"),
      reported(DiskLabels.USED, "its disk usage, if 85% or more"),
      reported(DiskLabels.VOLUMES_USED, "the disk usage of its volumes with the containerd image store, if 85% or more"),
      reported(DiskLabels.STATE_USED, "the disk usage of its state directory, if 85% or more"),
      reported(ManagerCondition.KIND_LABEL, "the kind of problem that its manager's store has, or had in the last hour"),
      reported(ManagerCondition.REASON_LABEL, "the description of that problem"),
      reported(DamagedFileRules.LABEL, "the damaged files that it has replaced"),
      reported(ExecutorFailure.LABEL, "why it cannot run tasks and closed its session"),
      reported(DiskLabels.FULL, "why it has no disk space for new tasks"),
      reported(EngineApi.LABEL, "the API version of its Engine"),
      reported(NodeRequirement.RUNTIMES, "the runtimes of its Engine"),
      reported(NetworkDrivers.LABEL, "the network plugins of its Engine, with their scopes"),
      reported(NodeRequirement.GPUS, "how many GPUs it has"),
      reported(NodeDevices.GPUS, "which GPUs it has"),
      reported(NodeDevices.FILES, "its device files"),
      reported(NodeDevices.CDI, "its CDI devices"),
      reported(DockerSocketMount.LABEL, "the socket that tasks get in place of Docker's"),
      reported(ThirdPartyProgram.LABEL, "the third-party schedulers and autoscalers in its standalone containers"),
      reported(WebLogin.LABEL, "`LOCAL`, `PASSWORD` or `PROVIDER`: how users enter its web UI"),
      reported(RouteProxy.HAPROXY_LABEL, "`true` if HAProxy is installed"),
      reported(HaproxyInstallation.VERSION_LABEL, "its HAProxy version"),
      reported(HaproxyInstallation.DISTRIBUTION_LABEL, "its Linux distribution, such as `debian 12`"),
      reported(VolumeBackup.RESTIC_LABEL, "`true` if it can back volumes up with restic"),
      reported(Sticky.COPIES_LABEL, "`true` if it can move volumes"),
      new Label(ShownTask.REMOVED_NODE, Target.TASK, "", "the name of its node, after that was removed"),
      new Label(PastTasks.TEAM, Target.TASK, "", "the team that owned its service when it was created"),
      new Label(ATTACHMENT, Target.CONTAINER, "", "links a standalone container to its network attachment"),
      new Label(COPIED_FOR, Target.VOLUME, "", "the task that a moved volume was copied for"));

  private static final Map<String, Label> SERVICE_LABELS = ALL.stream().filter(label -> label.target() == Target.SERVICE)
      .collect(Collectors.toMap(Label::name, label -> label));

  private KnownLabels() {}

  private static Label mounts(String name, String help) {
    return service(name, "`true`, `/cache,/logs`", help).members(FREE)
        .rejectedUnless(value -> value.matches("(?i)true|false|/[^,]*+(, */[^,]*+)*+"), "is not true, false or a list of paths");
  }

  private static Label service(String name, String values, String help) {
    return new Label(name, Target.SERVICE, values, help);
  }

  private static Label option(ServiceOption option, String values, String help) {
    return service(option.label(), values, help).members(FREE);
  }

  private static Label namespace(SharedNamespace namespace, String kind) {
    return service(namespace.label(), "`vpn`",
        "runs it in the [" + kind + " namespace](orchestration/groups.md#shared-namespaces) of that service")
        .validatedBy(namespace::validate).replacesTasksUnless((_, _) -> false);
  }

  private static Label schedule(String name, String values, String help) {
    return service(name, values, help).members(FREE);
  }

  private static Label scaling(String name, String values, String help) {
    return service(name, values, help).members(FREE).unversioned().advised();
  }

  private static Label rollout(String name, String values, String help) {
    return service(name, values, help).members(FREE).unversioned();
  }

  private static Label setting(ContainerSetting<?> setting, String values, String help) {
    return settingForNewTasks(setting, values, help)
        .replacesTasksUnless((spec, task) -> setting.in(spec.getAnnotations()).equals(setting.in(task)));
  }

  private static Label settingForNewTasks(ContainerSetting<?> setting, String values, String help) {
    Label label = service(setting.label(), values, help).validatedBy(spec -> setting.problemIn(spec.getAnnotations()));
    label.setting = Optional.of(setting);
    return label;
  }

  /** A label with which a node describes itself. */
  private static Label reported(String name, String help) {
    return new Label(name, Target.ENGINE, "", help);
  }

  static boolean isBoolean(String value) {
    return value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false");
  }

  public static List<Label> all() {
    return ALL;
  }

  /** Finds a label of services by its name. */
  public static Optional<Label> ofServices(String name) {
    return Optional.ofNullable(SERVICE_LABELS.get(name));
  }

  /** Returns the known labels that a service has. */
  public static Stream<Label> in(Annotations service) {
    return service.getLabelsMap().keySet().stream().flatMap(name -> ofServices(name).stream());
  }

  /** Returns why managers reject the labels of a service. */
  public static Optional<String> validate(ServiceSpec spec) {
    return !Label.anyIn(spec.getAnnotations().getLabelsMap()) ? Optional.empty()
        : ALL.stream().flatMap(label -> label.validator.apply(spec).stream()).findFirst();
  }

  /** Whether the labels of a spec replace a task that was created with these annotations of its service. */
  public static boolean replaceTask(ServiceSpec spec, Annotations task) {
    Annotations now = spec.getAnnotations();
    return !now.getLabelsMap().equals(task.getLabelsMap()) && ALL.stream().anyMatch(label -> label.replacesTasks()
        && !now.getLabelsOrDefault(label.name(), "").equals(task.getLabelsOrDefault(label.name(), ""))
        && !label.sameEffect.orElseThrow().test(spec, task));
  }
}
