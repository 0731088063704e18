package io.swarmd.swarmctl.service.option;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ContainerSpec.Ulimit;
import io.swarmd.api.Driver;
import io.swarmd.api.GlobalJob;
import io.swarmd.api.GlobalService;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.Placement;
import io.swarmd.api.PlacementPreference;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.SpreadOver;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.ScalingTarget;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.time.Durations;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.registry.DockerLogins;
import io.swarmd.swarmctl.registry.Registry;
import io.swarmd.swarmctl.text.Pairs;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * All options of commands that write a service's spec. They are applied in the order of these tables, not of the command line.
 * Options without a flag on the command line change nothing.
 */
public final class Options {

  public static final Options CREATE = new Options(Option.all(
      ModeOptions.CREATE, List.of(ModeOptions.LABEL.shorthand("-l")), ModeOptions.SHARED, ContainerOptions.SHARED,
      ContainerOptions.CREATE, List.of(EnvironmentOptions.ENV.shorthand("-e")), EnvironmentOptions.CREATE,
      PortOptions.SHARED, PortOptions.CREATE, NetworkOptions.SHARED, NameServiceOptions.CREATE, MountOptions.SHARED,
      MountOptions.CREATE, DependencyOptions.SHARED, DependencyOptions.CREATE, PlacementOptions.SHARED,
      PlacementOptions.CREATE, ResourceOptions.SHARED, ResourceOptions.CREATE, LimitOptions.SHARED,
      CapabilityOptions.SHARED, HealthOptions.SHARED, UpdateOptions.SHARED, RestartOptions.SHARED, LogOptions.SHARED,
      RegistryOptions.SHARED));
  public static final Options UPDATE = new Options(Option.all(
      List.of(ModeOptions.LABEL), ModeOptions.UPDATE, ModeOptions.SHARED, ContainerOptions.SHARED,
      ContainerOptions.UPDATE, List.of(EnvironmentOptions.ENV), EnvironmentOptions.UPDATE, PortOptions.SHARED,
      PortOptions.UPDATE, NetworkOptions.SHARED, NetworkOptions.UPDATE, NameServiceOptions.UPDATE, MountOptions.SHARED,
      MountOptions.UPDATE, DependencyOptions.SHARED, DependencyOptions.UPDATE, PlacementOptions.SHARED,
      PlacementOptions.UPDATE, ResourceOptions.SHARED, ResourceOptions.UPDATE, LimitOptions.SHARED,
      LimitOptions.UPDATE, CapabilityOptions.SHARED, CapabilityOptions.UPDATE, HealthOptions.SHARED,
      UpdateOptions.SHARED, RestartOptions.SHARED, LogOptions.SHARED, RegistryOptions.SHARED));

  private final List<Option> options;

  private Options(List<Option> options) {
    this.options = options;
  }

  public List<Flag> flags() {
    return options.stream().map(Option::flag).toList();
  }

  /** @param dockers whether the command uses docker's syntax for values */
  public void apply(Invocation in, boolean dockers, ServiceSpec.Builder spec) {
    options.stream().filter(option -> in.given(option.flag().name()))
        .forEach(option -> option.effect().accept(new OptionValue(in, option.flag(), dockers), spec));
  }

  /** Options for the name, the mode and the number of tasks (control sheet, 18.2). */
  private static final class ModeOptions {

    private static final Items<Map.Entry<String, String>> LABELS = Items.pairs("label",
        "labels of the service (key=value)", spec -> spec.getAnnotations().getLabelsMap(),
        (spec, labels) -> spec.getAnnotationsBuilder().clearLabels().putAllLabels(labels));

    static final List<Option> CREATE = List.of(new Option(
        Flag.text("--mode", "replicated", "one of replicated, global, replicated-job, global-job")
            .oneOf("replicated", "global", "replicated-job", "global-job"), ModeOptions::mode));
    static final Option LABEL =
        new Option(Flag.list("--label", "service labels (key=value); replaces all"), ModeOptions::labels);
    static final List<Option> SHARED = List.of(
        new Option(Flag.text("--name", "the service's name"),
            (given, spec) -> spec.getAnnotationsBuilder().setName(given.text())),
        new Option(
            Flag.unsigned("--replicas", "1", "number of tasks of a replicated service, or completions of a replicated job"),
            ModeOptions::replicas),
        new Option(
            Flag.unsigned("--max-concurrent", "", "maximum concurrent tasks of a replicated job; all by default"),
            ModeOptions::maxConcurrent),
        label(Flag.text("--schedule", "", "cron schedule ('0 3 * * *', @daily); empty for none"),
            Schedule.LABEL),
        label(Flag.text("--time-zone", "UTC", "time zone of the schedule (Europe/Berlin)"), Schedule.ZONE),
        label(Flag.text("--canary", "", "number of tasks that run a new version until it is promoted (1, 10%); empty for none"),
            RolloutPolicy.CANARY),
        new Option(Flag.toggle("--blue-green", "start a new version alongside the old one, and switch all traffic on promotion"),
            ModeOptions::blueGreen),
        label(Flag.text("--canary-for", "",
            "promote a new version after this long without failure (10m); empty for manual promotion"),
            RolloutPolicy.FOR),
        label(Flag.text("--canary-on-failure", "rollback", "action when a version fails before promotion: rollback, pause")
            .oneOf("rollback", "pause"), RolloutPolicy.ON_FAILURE),
        label(Flag.text("--canary-errors", "",
            "error and request counters for evaluating a new version ('9090/metrics errors_total requests_total')"),
            RolloutPolicy.ERRORS),
        label(Flag.text("--keep-old", "10m", "how long to keep the old tasks after a blue-green promotion"),
            RolloutPolicy.KEEP_OLD),
        label(Flag.text("--scale-cpu", "", "autoscaling target: CPU usage per task, in percent; empty for none"),
            ScalingTarget.Kind.CPU.label()),
        label(Flag.text("--scale-memory", "", "autoscaling target: memory usage per task, in percent"),
            ScalingTarget.Kind.MEMORY.label()),
        label(Flag.text("--scale-requests", "", "autoscaling target: routed requests per second per task"),
            ScalingTarget.Kind.REQUESTS.label()),
        label(Flag.text("--scale-min", "1", "minimum replicas for autoscaling"), Scaling.MIN),
        label(Flag.text("--scale-max", "", "maximum replicas for autoscaling"), Scaling.MAX),
        label(Flag.text("--sticky", "false", "pin replicas to the node that has their data: true, move or false")
            .oneOf("true", "move", "false"), Sticky.LABEL),
        new Option(Flag.unsigned("--replicas-max-per-node", "0", "maximum tasks per node, 0 for unlimited"),
            ModeOptions::replicasPerNode));
    static final List<Option> UPDATE = Option.all(LABELS.update(), List.of(
        new Option(Flag.toggle("--no-scale", "disable autoscaling and keep the current replica count"),
            ModeOptions::noScale)));

    private ModeOptions() {}

    private static void labels(OptionValue given, ServiceSpec.Builder spec) {
      spec.getAnnotationsBuilder().clearLabels().putAllLabels(Pairs.map(given.list().stream()
          .map(text -> {
            if (!given.dockers() && text.indexOf('=') < 0) {
              throw new UsageException("malformed label: " + text);
            }
            return Pairs.lenient(text);
          }).toList()));
    }

    private static void noScale(OptionValue given, ServiceSpec.Builder spec) {
      if (given.on()) {
        spec.setAnnotations(Scaling.without(spec.getAnnotations()));
      }
    }

    private static Option label(Flag flag, String label) {
      return new Option(flag, (given, spec) -> {
        if (given.text().isEmpty()) {
          spec.getAnnotationsBuilder().removeLabels(label);
        } else {
          spec.getAnnotationsBuilder().putLabels(label, given.text());
        }
      });
    }

    private static void blueGreen(OptionValue given, ServiceSpec.Builder spec) {
      if (given.on()) {
        spec.getAnnotationsBuilder().putLabels(RolloutPolicy.UPDATE, RolloutPolicy.BLUE_GREEN);
      } else {
        spec.getAnnotationsBuilder().removeLabels(RolloutPolicy.UPDATE).removeLabels(RolloutPolicy.KEEP_OLD);
      }
    }

    private static void mode(OptionValue given, ServiceSpec.Builder spec) {
      switch (given.text()) {
        case "replicated" -> { }
        case "global" -> spec.setGlobal(GlobalService.getDefaultInstance());
        case "replicated-job" -> spec.getReplicatedJobBuilder().setTotalCompletions(1).setMaxConcurrent(1);
        case "global-job" -> spec.setGlobalJob(GlobalJob.getDefaultInstance());
        default -> throw new UsageException("--mode must be replicated, global, replicated-job or global-job");
      }
    }

    private static void replicas(OptionValue given, ServiceSpec.Builder spec) {
      refuseUnlessReplicated(given, spec);
      TaskCount.set(given.number(), spec);
    }

    private static void maxConcurrent(OptionValue given, ServiceSpec.Builder spec) {
      if (!spec.hasReplicatedJob()) {
        throw new UsageException(given.flag().name() + " can only be specified in --mode replicated-job");
      }
      spec.getReplicatedJobBuilder().setMaxConcurrent(given.number());
    }

    private static void replicasPerNode(OptionValue given, ServiceSpec.Builder spec) {
      refuseUnlessReplicated(given, spec);
      spec.getTaskBuilder().getPlacementBuilder().setMaxReplicas(given.number());
    }

    private static void refuseUnlessReplicated(OptionValue given, ServiceSpec.Builder spec) {
      if (!TaskCount.chosen(spec)) {
        throw new UsageException(given.flag().name() + " can only be specified in --mode replicated");
      }
    }
  }

  /** Options for placement constraints and preferences. */
  private static final class PlacementOptions {

    private static final Items<String> CONSTRAINTS = Items.texts("constraint", "constraints (node.labels.zone==a)",
        OptionValue::whole, spec -> spec.getTask().getPlacement().getConstraintsList(),
        (spec, constraints) -> placement(spec).clearConstraints().addAllConstraints(constraints));
    private static final Items<PlacementPreference> PREFERENCES = new Items<>("placement-pref",
        "placement preferences (spread=node.labels.zone)", Function.identity(),
        given -> given.readAll(PlacementOptions::preference),
        spec -> spec.getTask().getPlacement().getPreferencesList(),
        (spec, preferences) -> placement(spec).clearPreferences().addAllPreferences(preferences));

    static final List<Option> SHARED = List.of(new Option(
        Flag.list("--constraint", "placement constraints (node.labels.zone==a); replaces all"),
        (given, spec) -> placement(spec).clearConstraints().addAllConstraints(given.list())));
    static final List<Option> CREATE = List.of(PREFERENCES.create());
    static final List<Option> UPDATE = List.of(CONSTRAINTS.removal(Function.identity()), CONSTRAINTS.addition(),
        PREFERENCES.removal(PlacementOptions::preference), PREFERENCES.addition());

    private PlacementOptions() {}

    private static Placement.Builder placement(ServiceSpec.Builder spec) {
      return spec.getTaskBuilder().getPlacementBuilder();
    }

    private static PlacementPreference preference(String text) {
      if (text.indexOf('=') < 0) {
        throw new IllegalArgumentException("placement preference must be of the format \"<strategy>=<arg>\"");
      }
      Map.Entry<String, String> preference = Pairs.strict(text);
      if (!preference.getKey().equalsIgnoreCase("spread")) {
        throw new IllegalArgumentException(
            "unsupported placement preference " + preference.getKey() + " (only spread is supported)");
      }
      return PlacementPreference.newBuilder()
          .setSpread(SpreadOver.newBuilder().setSpreadDescriptor(preference.getValue())).build();
    }
  }

  /** Options for kernel limits and privileges (control sheet, 18.2). */
  private static final class LimitOptions {

    private static final Pattern ULIMIT = Pattern.compile("([^=]+)=(-?[0-9]{1,18})(?::(-?[0-9]{1,18}))?");
    private static final Items<Ulimit> ULIMITS = new Items<>("ulimit", "limits (name=soft[:hard])", Ulimit::getName,
        given -> given.whole().stream().map(LimitOptions::limit).toList(),
        spec -> spec.getTask().getContainer().getUlimitsList(),
        (spec, limits) -> spec.getTaskBuilder().getContainerBuilder().clearUlimits().addAllUlimits(limits));

    static final List<Option> SHARED = List.of(
        Option.ofContainer(Flag.list("--ulimit", "ulimits (name=soft[:hard]); replaces all"),
            (given, c) -> c.clearUlimits().addAllUlimits(given.list().stream().map(LimitOptions::limit).toList())),
        Option.ofContainer(Flag.signed("--limit-pids", "0", "maximum number of processes, 0 for unlimited"),
            (given, c) -> c.setPidsLimit(given.number())),
        Option.ofContainer(Flag.signed("--oom-score-adj", "0", "OOM score adjustment"),
            (given, c) -> c.setOomScoreAdj(given.number())));
    static final List<Option> UPDATE = ULIMITS.update();

    private LimitOptions() {}

    private static Ulimit limit(String text) {
      Matcher limit = ULIMIT.matcher(text);
      if (!limit.matches()) {
        throw new UsageException("invalid ulimit argument: " + text);
      }
      String hard = limit.group(3) == null ? limit.group(2) : limit.group(3);
      return Ulimit.newBuilder().setName(limit.group(1)).setSoft(Long.parseLong(limit.group(2)))
          .setHard(Long.parseLong(hard)).build();
    }
  }

  /**
   * Options for capabilities: those added to the default ones, and those dropped. With docker's flags, adding a dropped
   * capability only removes it from the dropped ones, and vice versa. SwarmKit's flags move it to the other list.
   */
  private static final class CapabilityOptions {

    private static final String ADD = "--cap-add";
    private static final String DROP = "--cap-drop";
    private static final String ALL = "ALL";
    private static final String RESET = "RESET";

    static final List<Option> SHARED = List.of(
        Option.ofContainer(Flag.text(DROP, "capabilities to drop (NET_RAW, ALL)"), (given, container) -> {
          List<String> added = normal(given.in().each(ADD));
          List<String> dropped =
              normal(given.whole()).stream().filter(capability -> !added.contains(capability)).toList();
          change(dropped, container, true);
        }),
        Option.ofContainer(Flag.text(ADD, "capabilities to add (NET_ADMIN, ALL)"),
            (given, container) -> change(normal(given.whole()), container, false)));
    static final List<Option> UPDATE = List.of(
        Option.ofContainer(Flag.list("--add-capability", "capabilities to add"),
            (given, container) -> given.list().forEach(capability -> move(capability, container, false))),
        Option.ofContainer(Flag.list("--rm-capability", "capabilities to remove"),
            (given, container) -> given.list().forEach(capability -> move(capability, container, true))));

    private CapabilityOptions() {}

    /** Writes capabilities as Docker Engine does. */
    private static List<String> normal(List<String> typed) {
      return typed.stream().map(name -> name.strip().toUpperCase(Locale.ROOT))
          .map(name -> name.equals(ALL) || name.equals(RESET) || name.startsWith("CAP_") ? name : "CAP_" + name).toList();
    }

    private static void change(List<String> capabilities, ContainerSpec.Builder container, boolean drop) {
      List<String> here = new ArrayList<>(drop ? container.getCapabilityDropList() : container.getCapabilityAddList());
      List<String> there = new ArrayList<>(drop ? container.getCapabilityAddList() : container.getCapabilityDropList());
      for (String capability : capabilities) {
        if (capability.equals(RESET)) {
          here.clear();
        } else if (!there.remove(capability) && !here.contains(capability)) {
          here.add(capability);
        }
      }
      write(here.contains(ALL) ? List.of(ALL) : here, there, container, drop);
    }

    private static void move(String capability, ContainerSpec.Builder container, boolean drop) {
      List<String> here = new ArrayList<>(drop ? container.getCapabilityDropList() : container.getCapabilityAddList());
      List<String> there = new ArrayList<>(drop ? container.getCapabilityAddList() : container.getCapabilityDropList());
      there.remove(capability);
      if (!here.contains(capability)) {
        here.add(capability);
      }
      write(here, there, container, drop);
    }

    private static void write(List<String> here, List<String> there, ContainerSpec.Builder container, boolean drop) {
      container.clearCapabilityAdd().addAllCapabilityAdd(drop ? there : here)
          .clearCapabilityDrop().addAllCapabilityDrop(drop ? here : there);
    }
  }

  /** Options for health checks, which replace those of the image. */
  private static final class HealthOptions {

    private static final String NONE = "NONE";

    static final List<Option> SHARED = List.of(
        check(Flag.text("--health-cmd", "health check command; empty for the image's"), HealthOptions::command),
        check(Flag.span("--health-interval", "", "time between health checks"),
            (given, h) -> h.setInterval(given.span())),
        check(Flag.span("--health-timeout", "", "timeout of a health check"), (given, h) -> h.setTimeout(given.span())),
        check(Flag.unsigned("--health-retries", "", "consecutive failures needed to report unhealthy"),
            (given, h) -> h.setRetries(Math.toIntExact(Math.min(given.number(), Integer.MAX_VALUE)))),
        check(Flag.span("--health-start-period", "", "start period in which failed checks do not count"),
            (given, h) -> h.setStartPeriod(given.span())),
        check(Flag.span("--health-start-interval", "", "time between health checks during the start period"),
            (given, h) -> h.setStartInterval(given.span())),
        new Option(Flag.toggle("--no-healthcheck", "disable the health check, including the image's"), HealthOptions::none));

    private HealthOptions() {}

    private static Option check(Flag flag, BiConsumer<OptionValue, HealthConfig.Builder> effect) {
      return Option.ofContainer(flag, (given, container) -> {
        if (given.in().on("--no-healthcheck")) {
          throw new UsageException("--no-healthcheck conflicts with --health-* options");
        }
        HealthConfig.Builder health = container.getHealthcheckBuilder();
        if (health.getTestList().equals(List.of(NONE))) {
          health.clearTest();
        }
        effect.accept(given, health);
      });
    }

    private static void command(OptionValue given, HealthConfig.Builder health) {
      health.clearTest();
      if (!given.text().isEmpty()) {
        health.addTest("CMD-SHELL").addTest(given.text());
      }
    }

    private static void none(OptionValue given, ServiceSpec.Builder spec) {
      if (given.on()) {
        spec.getTaskBuilder().getContainerBuilder().setHealthcheck(HealthConfig.newBuilder().addTest(NONE));
      }
    }
  }

  /** Options for the restart policy (control sheet, 18.2). */
  private static final class RestartOptions {

    static final List<Option> SHARED = List.of(
        restart(Flag.text("--restart-condition", "any", "restart condition: any, on-failure (or failure), none")
            .oneOf("any", "on-failure", "none"),
            (given, policy) -> policy.setCondition(condition(given.text()))),
        restart(Flag.span("--restart-delay", Durations.format(RestartRule.DEFAULT_DELAY), "delay between restart attempts"),
            (given, policy) -> policy.setDelay(given.span())),
        restart(Flag.unsigned("--restart-max-attempts", "0", "maximum number of restarts, 0 for unlimited"),
            (given, policy) -> policy.setMaxAttempts(given.number())),
        restart(Flag.span("--restart-window", "0s", "window in which restart attempts are counted"),
            (given, policy) -> policy.setWindow(given.span())));

    private RestartOptions() {}

    private static Option restart(Flag flag, BiConsumer<OptionValue, RestartPolicy.Builder> effect) {
      return Option.ofTask(flag, (given, task) -> effect.accept(given, task.getRestartBuilder()));
    }

    private static RestartPolicy.RestartCondition condition(String text) {
      return switch (text) {
        case "any" -> RestartPolicy.RestartCondition.ANY;
        case "failure", "on-failure" -> RestartPolicy.RestartCondition.ON_FAILURE;
        case "none" -> RestartPolicy.RestartCondition.NONE;
        default -> throw new UsageException("invalid restart condition: " + text);
      };
    }
  }

  /** Options for the log driver (control sheet, 18.2). Without them it stays as it is. */
  private static final class LogOptions {

    private static final String DRIVER = "--log-driver";

    static final List<Option> SHARED = List.of(
        Option.ofTask(Flag.text(DRIVER, "the log driver"),
            (given, task) -> task.setLogDriver(Driver.newBuilder().setName(given.text()))),
        Option.ofTask(Flag.list("--log-opt", "options for the log driver (key=value)"), LogOptions::options));

    private LogOptions() {}

    private static void options(OptionValue given, TaskSpec.Builder task) {
      if (!given.in().given(DRIVER)) {
        throw new UsageException("--log-opt can only be given together with --log-driver");
      }
      task.getLogDriverBuilder().putAllOptions(Pairs.parse(given.list()));
    }
  }

  /** Options for image registries. */
  private static final class RegistryOptions {

    /** These options read the image, so they come after it. */
    static final List<Option> SHARED = List.of(
        Option.ofContainer(Flag.toggle("--with-registry-auth",
            "send registry credentials to nodes, from DOCKER_AUTH_CONFIG or else 'docker login'"),
            RegistryOptions::login),
        Option.ofContainer(Flag.toggle("--no-resolve-image", "for compatibility with docker; the image is never resolved"),
            (given, container) -> { }));

    private RegistryOptions() {}

    private static void login(OptionValue given, ContainerSpec.Builder container) {
      if (!given.on()) {
        return;
      }
      Registry registry = Registry.of(container.getImage());
      Optional<String> login = DockerLogins.of(given.in()::variable).find(registry);
      if (login.isEmpty()) {
        given.in().err().println("Warning: there is no login for " + registry.name()
            + ": the image is pulled without one; see 'docker login'");
      }
      login.ifPresent(known -> container.getPullOptionsBuilder().setRegistryAuth(known));
    }
  }
}
