package io.swarmd.swarmctl.service;

import com.google.protobuf.BoolValue;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceRequest.Rollback;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.model.constraint.UnknownLabels;
import io.swarmd.model.data.plan.ServiceMounts;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.data.StickySlots;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.logs.LogCommands;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.lookup.Resources;
import io.swarmd.swarmctl.service.option.Options;
import io.swarmd.swarmctl.service.option.RandomName;
import io.swarmd.swarmctl.service.option.TaskCount;
import io.swarmd.swarmctl.service.progress.Progress;
import io.swarmd.swarmctl.service.progress.Replicas;
import io.swarmd.swarmctl.service.progress.Statuses;
import io.swarmd.swarmctl.task.PortText;
import io.swarmd.swarmctl.task.TaskHistory;
import io.swarmd.swarmctl.task.TaskTable;
import io.swarmd.swarmctl.usage.TopCommands;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The commands for services (control sheet, 18.2). */
public final class ServiceCommands {

  private static final Flag ALL = Flag.toggle("--all", "-a", "show all tasks, including stopped ones");

  private ServiceCommands() {}

  public static Group group() {
    return Group.of("service", "Service management", () -> List.of(ServiceList.command(),
        TaskHistory.command("service", "service ID", ServiceCommands::addTasks), ServiceList.status(),
        TopCommands.ofServices(ServiceList.FILTERS.flag(), ServiceList::find),
        Command.of("inspect", "Inspect services", "<service ID>...", ArgumentRule.some("service ID missing"),
            List.of(ALL, Output.INSPECT_FORMAT, Output.PRETTY), in -> Output.each(in, typed -> inspect(in, typed))),
        ServiceCreation.command(), ServiceChanges.update(), ServiceChanges.rollback(), ServiceChanges.scale(),
        RunCommands.promote(), VersionCommands.history(), VersionCommands.diff(),
        RunCommands.stop(), RunCommands.start(), RunCommands.restart(), RunCommands.run(), StickySlots.forget(),
        StickySlots.home(),
        Command.of("remove", "Remove services", "<service ID>...", ArgumentRule.some("service ID missing"), List.of(),
            in -> in.forEachArgument(typed -> remove(in, typed))).alias("rm"),
        LogCommands.ofServices())).alias("svc");
  }

  private static Set<String> addTasks(ListTasksRequest.Filters.Builder filters, Invocation in) {
    return TaskHistory.select(filters, in.arguments().stream().map(typed -> Objects.service(in.control(), typed)).toList());
  }

  private static void inspect(Invocation in, String typed) {
    Service service = VisibleFields.of(Objects.service(in.control(), typed));
    Output.one(in, service, () -> {
      List<Task> tasks = in.tasksOf(service.getId());
      ServiceDetails.print(in, service,
          Replicas.text(service, Statuses.of(in, List.of(service)).get(service.getId())));
      if (!tasks.isEmpty()) {
        in.out().println();
        TaskTable.print(in, tasks, in.on(ALL.name()));
      }
      StickySlots.print(in, List.of(service));
      ExecJobTable.print(in, List.of(service));
      RolloutDetails.print(in, List.of(service));
    });
  }

  private static void remove(Invocation in, String typed) {
    Service service = Objects.service(in.control(), typed);
    in.warn(in.control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build())
        .getWarningsList());
    in.out().println(typed);
  }

  /** Lists of services: with their specs (control sheet, 18.2; wide tables also have docker's columns), and with their status. */
  private static final class ServiceList {

    private record Row(Service service, ServiceStatus status) {

      String mode() {
        return ServiceStatusTable.modeName(ServiceMode.of(service));
      }
    }

    private static final Listing<Row> SERVICES = Listing.<Row>of(
        2, row -> row.service.getId(), row -> Output.json(VisibleFields.of(row.service)))
        .column("ID", row -> row.service.getId())
        .column("Name", row -> row.service.getSpec().getAnnotations().getName())
        .column("Image", row -> PluginRuntime.imageOrPlugin(row.service.getSpec().getTask()))
        .column("Replicas", row -> Replicas.text(row.service, row.status))
        .wide()
        .column("Mode", Row::mode)
        .column("Tasks", row -> Replicas.whole(row.service, row.status))
        .column("Ports", row -> PortText.published(row.service.getEndpoint().getPortsList()))
        .age("Updated", row -> row.service.getMeta().getUpdatedAt());
    private static final Filters<ListServicesRequest.Filters.Builder, Service> FILTERS =
        Filters.<ListServicesRequest.Filters.Builder, Service>none()
            .ask("id", ListServicesRequest.Filters.Builder::addIdPrefixes)
            .ask("name", ListServicesRequest.Filters.Builder::addNamePrefixes)
            .askLabel("label", ListServicesRequest.Filters.Builder::putLabels)
            .apply("mode", ServiceList::ofMode);

    private ServiceList() {}

    static Command command() {
      return Command.of("ls", "List services", "", ArgumentRule.none("ls command takes no arguments"),
          SERVICES.flags(FILTERS.flag()), in -> SERVICES.show(in, () -> rows(in, find(in)))).alias("list");
    }

    static Command status() {
      return Command.of("status", "Show the state of services, and its reason", "[<service ID>...]",
          any -> {}, ServiceStatusTable.LISTING.flags(FILTERS.flag()), in -> ServiceStatusTable.show(in, () -> named(in)));
    }

    private static List<Service> find(Invocation in) {
      ListServicesRequest.Builder request = ListServicesRequest.newBuilder();
      FILTERS.askIfGiven(in, request::getFiltersBuilder);
      List<Service> services = FILTERS.apply(in, in.control().listServices(request.build()).getServicesList());
      return !in.writesToTerminal() ? services
          : services.stream().sorted(Comparator.comparing(service -> service.getSpec().getAnnotations().getName())).toList();
    }

    private static List<Service> named(Invocation in) {
      return in.arguments().isEmpty() ? find(in)
          : in.arguments().stream().map(typed -> Objects.service(in.control(), typed)).toList();
    }

    private static List<Row> rows(Invocation in, List<Service> services) {
      Map<String, ServiceStatus> statuses = in.on(Output.QUIET.name()) ? Map.of() : Statuses.of(in, services);
      return services.stream().map(service -> new Row(service,
          statuses.getOrDefault(service.getId(), ServiceStatus.getDefaultInstance()))).toList();
    }

    private static Predicate<Service> ofMode(String word) {
      List<ServiceMode> modes =
          Arrays.stream(ServiceMode.values()).filter(mode -> mode != ServiceMode.UNSET).toList();
      if (modes.stream().noneMatch(mode -> ServiceStatusTable.modeName(mode).equals(word))) {
        throw new IllegalArgumentException(
            "must be one of " + modes.stream().map(ServiceStatusTable::modeName).collect(Collectors.joining(", ")));
      }
      return service -> ServiceStatusTable.modeName(ServiceMode.of(service)).equals(word);
    }
  }

  /**
   * Creates services. The image comes from a flag, as in SwarmKit (control sheet, 18.2), or from an argument, as in docker, with
   * the command after it. In the second form, flags have docker's syntax.
   */
  private static final class ServiceCreation {

    private ServiceCreation() {}

    static Command command() {
      return Command.of("create", "Create a service", "[IMAGE [COMMAND] [ARG...]]", any -> {},
          Flag.together(Options.CREATE.flags(), Progress.FLAGS, List.of(Progress.QUIET)), ServiceCreation::run)
          .withFlagsFirst();
    }

    private static void run(Invocation in) {
      ServiceSpec spec = in.arguments().isEmpty() ? likeTheOriginal(in) : likeDocker(in);
      PortRanges.requireSupport(in, ServiceSpec.getDefaultInstance(), spec);
      CreateServiceResponse answer = in.control().createService(
          CreateServiceRequest.newBuilder().setSpec(spec).setCheckCluster(true).build());
      Service service = answer.getService();
      in.out().println(service.getId());
      warnIfAny(in, answer.getCountWarning());
      UnknownLabelWarnings.print(in, service.getSpec());
      in.warn(answer.getAdvice().getWarningsList());
      Progress.follow(in, service);
    }

    private static ServiceSpec likeTheOriginal(Invocation in) {
      if (!in.given("--name") || !in.given("--image")) {
        throw new UsageException("--name and --image are mandatory");
      }
      ServiceSpec.Builder spec = blank();
      Options.CREATE.apply(in, false, spec);
      return spec.build();
    }

    private static ServiceSpec likeDocker(Invocation in) {
      if (in.given("--image")) {
        throw new UsageException("create command takes no arguments");
      }
      List<String> arguments = in.arguments().subList(1, in.arguments().size());
      if (!arguments.isEmpty() && in.given("--args")) {
        throw new UsageException("--args cannot be combined with arguments after the image");
      }
      ServiceSpec.Builder spec = blank();
      spec.getAnnotationsBuilder().setName(RandomName.from(ThreadLocalRandom.current()));
      spec.getTaskBuilder().getContainerBuilder().setImage(in.arguments().getFirst()).addAllArgs(arguments);
      Options.CREATE.apply(in, true, spec);
      return spec.build();
    }

    private static ServiceSpec.Builder blank() {
      ServiceSpec.Builder spec = ServiceSpec.newBuilder();
      spec.getReplicatedBuilder().setReplicas(1);
      spec.getTaskBuilder().getContainerBuilder();
      spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.ANY);
      return spec;
    }
  }

  /** Updates, rolls back and scales services (control sheet, 18.2). */
  private static final class ServiceChanges {

    private static final Flag FORCE = Flag.toggle("--force", "replace all tasks even if nothing changed");
    private static final Flag ROLLBACK =
        Flag.toggle("--rollback", "roll back to the previous spec, like 'service rollback'");
    private static final Flag TO = Flag.unsigned("--to", "the previous version",
        "roll back to this version from 'service history'");

    private ServiceChanges() {}

    static Command update() {
      return Command.of("update", "Update a service", "<service ID>",
          ArgumentRule.one("service ID missing", "update command takes exactly 1 argument"),
          Flag.together(Options.UPDATE.flags(), List.of(FORCE, ROLLBACK), Progress.FLAGS, List.of(Progress.QUIET)),
          ServiceChanges::update);
    }

    static Command rollback() {
      return Command.of("rollback", "Roll back to the previous spec", "<service ID>",
          ArgumentRule.one("service ID missing", "rollback command takes exactly 1 argument"),
          Flag.together(List.of(TO), Progress.FLAGS, List.of(Progress.QUIET)),
          in -> rollback(in, Objects.service(in.control(), in.argument())));
    }

    static Command scale() {
      return Command.of("scale", "Scale services", "<service ID>=<replicas>...",
          ArgumentRule.some("service ID missing"), Flag.together(Progress.FLAGS, List.of(Progress.QUIET)), ServiceChanges::scale);
    }

    private static void update(Invocation in) {
      Service stored = Objects.service(in.control(), in.argument());
      ServiceSpec.Builder spec = stored.getSpec().toBuilder();
      Options.UPDATE.apply(in, false, spec);
      if (in.on(FORCE.name())) {
        spec.getTaskBuilder().setForceUpdate(stored.getSpec().getTask().getForceUpdate() + 1);
      }
      if (in.on(ROLLBACK.name())) {
        if (!spec.build().equals(stored.getSpec())) {
          throw new UsageException("other flags may not be combined with --rollback");
        }
        rollback(in, stored);
        return;
      }
      if (spec.build().equals(stored.getSpec()) && !in.given("--image")) {
        throw new UsageException("no changes detected");
      }
      Service changed = change(in, request(in, stored, spec.build()).setResolveImage(BoolValue.of(in.given("--image"))));
      ReplacedItems.warn(in, stored.getSpec(), spec.build());
      Progress.follow(in, changed);
    }

    private static void rollback(Invocation in, Service stored) {
      if (in.given(TO.name()) && in.number(TO.name()) == 0) {
        throw TO.refusal("0", "versions start at 1");
      }
      UpdateServiceRequest.Builder request = request(in, stored, stored.getSpec());
      if (!in.given(TO.name())) {
        Service back = change(in, request.setRollback(Rollback.PREVIOUS));
        VersionCommands.warnIfUnchanged(in, stored, back);
        Progress.follow(in, back);
        return;
      }
      List<ServiceVersion> versions = Resources.versions(in, stored);
      Service changed = change(in, request.setRollbackTo(in.number(TO.name())));
      versions.stream().filter(version -> version.getNumber() == in.number(TO.name()))
          .forEach(version -> VersionCommands.warnOfNewerData(in, version.getSpec(), changed.getSpec()));
      Progress.follow(in, changed);
    }

    private static Service change(Invocation in, UpdateServiceRequest.Builder request) {
      UpdateServiceResponse answer = send(in, request.setCheckCluster(true));
      Service changed = answer.getService();
      in.out().println(changed.getId());
      UnknownLabelWarnings.print(in, changed.getSpec());
      in.warn(answer.getAdvice().getWarningsList());
      return changed;
    }

    private static void scale(Invocation in) {
      List<Service> scaled = new ArrayList<>();
      for (String argument : in.arguments()) {
        int equals = argument.lastIndexOf('=');
        if (equals <= 0 || !argument.substring(equals + 1).matches("[0-9]{1,18}")) {
          throw new UsageException("invalid scale specifier '" + argument + "', expected <service ID>=<replicas>");
        }
        Service stored = Objects.service(in.control(), argument.substring(0, equals));
        if (!TaskCount.chosen(stored.getSpec())) {
          throw new CommandException("service " + argument.substring(0, equals)
              + " cannot be scaled: only replicated services and jobs have a number of tasks");
        }
        ServiceSpec.Builder spec = stored.getSpec().toBuilder();
        TaskCount.set(Long.parseLong(argument.substring(equals + 1)), spec);
        UpdateServiceResponse response = send(in, request(in, stored, spec.build()).setResolveImage(BoolValue.of(false)));
        in.warn(response.getAdvice().getWarningsList());
        Service changed = response.getService();
        scaled.add(changed);
        in.out().println(argument.substring(0, equals) + " scaled to "
            + (changed.hasScaling() ? changed.getSpec().getReplicated().getReplicas() : argument.substring(equals + 1)));
      }
      scaled.forEach(service -> Progress.follow(in, service));
    }

    private static UpdateServiceResponse send(Invocation in, UpdateServiceRequest.Builder request) {
      UpdateServiceResponse answer = in.control().updateService(request.build());
      warnIfAny(in, answer.getCountWarning());
      return answer;
    }

    private static UpdateServiceRequest.Builder request(Invocation in, Service stored, ServiceSpec spec) {
      PortRanges.requireSupport(in, stored.getSpec(), spec);
      UpdateServiceRequest.Builder request = UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
          .setServiceVersion(stored.getMeta().getVersion()).setSpec(spec);
      boolean changesMounts = !new ServiceMounts(spec).all().equals(new ServiceMounts(stored.getSpec()).all());
      return changesMounts ? request.setKeepGeneratedMounts(BoolValue.of(false)) : request;
    }
  }

  /** Warns about constraints that no known node matches, if the service enables this. */
  private static final class UnknownLabelWarnings {

    private UnknownLabelWarnings() {}

    static void print(Invocation in, ServiceSpec spec) {
      if (ServiceOption.WARN_OF_UNKNOWN_LABELS.isOn(spec)) {
        List<Node> nodes = in.listNodes();
        in.warn(UnknownLabels.warnings(spec, nodes));
      }
    }
  }

  private static void warnIfAny(Invocation in, String warning) {
    if (!warning.isEmpty()) {
      in.warn(List.of(warning));
    }
  }
}
