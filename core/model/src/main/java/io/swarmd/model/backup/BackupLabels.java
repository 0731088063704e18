package io.swarmd.model.backup;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.schedule.Cron;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.InvalidScheduleException;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.time.Durations;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The labels that configure a volume's backups (docs/services/volume-backups.md). They are set on its mounts. Pure. */
public final class BackupLabels {

  public static final String SCHEDULE = "swarmd.backup";
  public static final String TO = "swarmd.backup.to";
  public static final String KEEP = "swarmd.backup.keep";
  public static final String HOW = "swarmd.backup.how";
  public static final String MAX_DOWNTIME = "swarmd.backup.max-downtime";
  public static final List<String> ALL = List.of(SCHEDULE, TO, KEEP, HOW, MAX_DOWNTIME);
  /** These two are labels of services, as bind mounts have none. They list the targets of mounts. */
  public static final String EXCLUDED_MOUNTS = "swarmd.backup.exclude";
  public static final String LIVE_MOUNTS = "swarmd.backup.live";

  public static final String STOP = "stop";
  public static final String LIVE = "live";
  public static final String PAUSE = "pause";
  public static final String LIVE_HINT =
      "unless it holds a database, back it up without a pause, with the label " + LIVE_MOUNTS + " of its service";
  /** How late a scheduled backup may start. */
  public static final Duration MAX_START_DELAY = Duration.ofHours(1);

  static final String DEFAULT_KEEP = "7d,4w";
  static final String KEEP_HINT =
      "write how many to keep, as in 10, or how many hourly, daily, weekly, monthly and yearly ones, as in 24h,7d,4w,6m,1y";
  private static final Duration DEFAULT_MAX_DOWNTIME = Duration.ofMinutes(10);
  private static final Duration DEFAULT_MAX_PAUSE = Duration.ofSeconds(10);
  private static final int MAX_LENGTH = 4000;

  private BackupLabels() {}

  public static boolean isSet(Mount mount) {
    return mount.getVolumeOptions().containsLabels(SCHEDULE);
  }

  /** The plans of a service's volumes, by their names. */
  public static Map<String, VolumeBackupPlan> of(ServiceSpec service) {
    List<Mount> mounts = service.getTask().getContainer().getMountsList();
    if (mounts.isEmpty()) {
      return Map.of();
    }
    Map<String, VolumeBackupPlan> plans = new TreeMap<>();
    mounts.stream().filter(mount -> isSet(mount) && problem(mount, service).isEmpty())
        .forEach(mount -> VolumeNames.mounted(mount, service).forEach(name -> plans.putIfAbsent(name, plan(mount))));
    return plans;
  }

  private static VolumeBackupPlan plan(Mount mount) {
    Mount.VolumeOptions options = mount.getVolumeOptions();
    return VolumeBackupPlan.newBuilder().setSchedule(options.getLabelsOrDefault(SCHEDULE, "").strip())
        .setTarget(options.getLabelsOrDefault(TO, "").strip()).setKeep(options.getLabelsOrDefault(KEEP, DEFAULT_KEEP).strip())
        .setHow(options.getLabelsOrDefault(HOW, STOP).strip())
        .setMaxDowntime(options.getLabelsOrDefault(MAX_DOWNTIME, "").strip()).build();
  }

  /** Returns why managers reject the labels of a service's volumes. */
  public static Optional<String> validate(ServiceSpec service) {
    return service.getTask().getContainer().getMountsList().stream().flatMap(mount -> problem(mount, service)
        .map(problem -> "volume " + (mount.getSource().isEmpty() ? mount.getTarget() : mount.getSource()) + ": label " + problem)
        .stream()).findFirst();
  }

  private static Optional<String> problem(Mount mount, ServiceSpec service) {
    if (!isSet(mount)) {
      return ALL.stream().filter(mount.getVolumeOptions()::containsLabels).findFirst()
          .map(label -> label + ": there is no label " + SCHEDULE + " with the times, such as '0 3 * * *'");
    }
    VolumeBackupPlan plan = plan(mount);
    try {
      schedule(plan);
    } catch (InvalidScheduleException unreadable) {
      return Optional.of(SCHEDULE + ": " + unreadable.getMessage());
    }
    if (!plan.getTarget().isEmpty() && !TargetSecrets.isName(plan.getTarget())) {
      return Optional.of(TO + ": write a name from \"swarmctl backup target ls\"");
    }
    if (RetentionPolicy.parse(plan.getKeep()).isEmpty()) {
      return Optional.of(KEEP + ": " + KEEP_HINT);
    }
    if (mount.getVolumeOptions().containsLabels(MAX_DOWNTIME) && parseDowntime(plan).isEmpty()) {
      return Optional.of(MAX_DOWNTIME + ": write a positive duration, such as 30s or 10m");
    }
    if (plan.getHow().length() > MAX_LENGTH || ExecJob.words(plan.getHow()).isEmpty()) {
      return Optional.of(HOW + ": write " + PAUSE + ", " + STOP + ", " + LIVE + " or a command that prints a dump");
    }
    if (mount.getType() != Mount.Type.VOLUME || !VolumeNames.followsHome(mount, service)
        || VolumeNames.mounted(mount, service.getAnnotations(), 1).isEmpty()) {
      return Optional.of(SCHEDULE
          + ": only named local volumes with a home can be backed up, and this volume cannot have a home");
    }
    return !isDump(plan) && hasOwnFileSystem(mount)
        ? Optional.of(HOW + ": a volume with the option device needs a dump command, unless it binds a directory")
        : Optional.empty();
  }

  /** Whether the Engine mounts a disk or a tmpfs for the volume, so that only its containers see the files. */
  public static boolean hasOwnFileSystem(Mount mount) {
    return mount.getVolumeOptions().getDriverConfig().containsOptions("device") && !bindsDirectory(mount);
  }

  public static boolean bindsDirectory(Mount mount) {
    return VolumeNames.boundDirectory(mount.getVolumeOptions().getDriverConfig().getOptionsMap()).isPresent();
  }

  /** @throws InvalidScheduleException unless the plan is from {@link #of} */
  public static Schedule schedule(VolumeBackupPlan plan) {
    return new Schedule(plan.getSchedule(), Cron.parse(plan.getSchedule(), ZoneOffset.UTC), false, MAX_START_DELAY,
        OptionalLong.empty(),
        false);
  }

  public static boolean isDump(VolumeBackupPlan plan) {
    return isCommand(plan.getHow());
  }

  public static boolean isCommand(String how) {
    return !List.of(STOP, LIVE, PAUSE).contains(how);
  }

  public static boolean pausesTasks(VolumeBackupPlan plan) {
    return plan.getHow().equals(PAUSE);
  }

  public static boolean stopsTasks(VolumeBackupPlan plan) {
    return plan.getHow().equals(STOP);
  }

  public static Duration maxDowntime(VolumeBackupPlan plan) {
    return parseDowntime(plan).orElse(pausesTasks(plan) ? DEFAULT_MAX_PAUSE : DEFAULT_MAX_DOWNTIME);
  }

  private static Optional<Duration> parseDowntime(VolumeBackupPlan plan) {
    return Durations.parse(plan.getMaxDowntime()).filter(Duration::isPositive);
  }
}
