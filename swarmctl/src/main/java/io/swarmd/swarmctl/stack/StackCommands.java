package io.swarmd.swarmctl.stack;

import io.swarmd.api.Annotations;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.swarmctl.backup.RestorePointsCommand;
import io.swarmd.swarmctl.backup.StackBackupCommands;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.logs.LogCommands;
import io.swarmd.swarmctl.lookup.Lookup;
import io.swarmd.swarmctl.service.progress.Progress;
import io.swarmd.swarmctl.service.progress.Replicas;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import io.swarmd.swarmctl.service.progress.Statuses;
import io.swarmd.swarmctl.status.ManagerStatuses;
import io.swarmd.swarmctl.task.PortText;
import io.swarmd.swarmctl.task.TaskHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The commands for stacks, as {@code docker stack} has them. A label on its objects identifies a stack. */
public final class StackCommands {

  static final Flag FILES =
      Flag.list("--compose-file", "Compose files; later ones override, - reads standard input").shorthand("-c");

  static final Flag PROFILES = Flag.list("--profile", "profiles to enable; * for all");
  static final Flag ENV_FILES = Flag.list("--env-file", "env files to use instead of .env");

  static final Flag PRUNE = Flag.toggle("--prune", "remove services that are no longer in the files");
  static final Flag DRY_RUN =
      Flag.toggle("--dry-run", "print what would be created, changed, restarted and removed; change nothing");
  static final Flag VERIFY = Flag.toggle("--verify",
      "keep the old version until the new one works, or restore it (the default); the stack remembers --verify=false");
  static final Flag ACCEPT =
      Flag.toggle("--accept-changes", "for this deploy, accept new versions with other ports or responses than the old ones");
  static final Flag REGISTRY_AUTH = Flag.toggle("--with-registry-auth", "send docker's registry credentials to nodes");

  static final Flag RESOLVE = Flag.text("--resolve-image", "always",
      "query registries to resolve image digests: always, changed (new image names only) or never")
      .oneOf("always", "changed", "never");
  static final Flag QUIET = Progress.QUIET;

  private record StackRow(String name, long services, ObjectStatus status) {

    String json() {
      return ManagerStatuses.addTo(
          Output.json(Annotations.newBuilder().setName(name).build(), "services", Long.toString(services)), status);
    }
  }

  private record ServiceRow(Service service, ServiceStatus status) {}

  private static final Listing<StackRow> STACKS = Listing.of(2, StackRow::name, StackRow::json)
      .column("Name", StackRow::name)
      .column("Services", row -> Long.toString(row.services))
      .onTerminal()
      .state("State", row -> row.status.getState())
      .column("Reason", row -> row.status.getReason());
  private static final Listing<ServiceRow> SERVICES = Listing.<ServiceRow>of(
      2, row -> row.service.getId(), row -> Output.json(VisibleFields.of(row.service)))
      .column("ID", row -> row.service.getId())
      .column("Name", row -> row.service.getSpec().getAnnotations().getName())
      .column("Mode", row -> ServiceMode.of(row.service).name().toLowerCase(Locale.ROOT).replace('_', '-'))
      .column("Replicas", row -> Replicas.whole(row.service, row.status))
      .column("Image", row -> row.service.getSpec().getTask().getContainer().getImage())
      .column("Ports", row -> PortText.published(row.service.getEndpoint().getPortsList()));

  private StackCommands() {}

  public static Group group() {
    return Group.of("stack", "Stack management", () -> List.of(
        Command.of("ls", "List stacks", "", ArgumentRule.none("ls command takes no arguments"), STACKS.flags(),
            in -> STACKS.show(in, () -> stacks(in))).alias("list"),
        LogCommands.ofStacks(StackCommands::servicesOrFail),
        TaskHistory.command("stack", "stack", StackCommands::addTasks),
        Command.of("services", "List the services of a stack", "<stack>",
            ArgumentRule.one("stack missing", "services command takes exactly 1 argument"), SERVICES.flags(),
            in -> SERVICES.show(in, () -> rows(in))),
        // Lambdas, as method references would load the module that reads files at each start.
        Command.of("deploy", "Deploy or update a stack from Compose files", "<stack>",
            ArgumentRule.one("stack missing", "deploy command takes exactly 1 argument"),
            Flag.together(List.of(FILES, PROFILES, ENV_FILES, PRUNE, DRY_RUN, VERIFY, ACCEPT, RESOLVE,
                REGISTRY_AUTH), RevisionProgress.FLAGS),
            in -> ComposeFiles.deploy(in))
            .alias("up"),
        StackBackupCommands.backup(), RestorePointsCommand.command(),
        StackRestoreCommand.command(),
        Command.of("config", "Print the merged Compose files in long form", "",
            ArgumentRule.none("config command takes no arguments"), List.of(FILES, PROFILES, ENV_FILES),
            in -> ComposeFiles.print(in)),
        RevisionCommands.history(), RevisionCommands.diff(), RevisionCommands.rollback(),
        StackRemoval.command()));
  }

  /** The flags that say which Compose files to read. */
  public static List<Flag> fileFlags() {
    return List.of(FILES, PROFILES, ENV_FILES);
  }

  /** Returns the objects that a deploy of this stack would create or update. */
  public static TestDeploymentRequest specs(Invocation in) {
    return ComposeFiles.specs(in);
  }

  private static List<StackRow> stacks(Invocation in) {
    Map<String, Long> counts = services(in, "").stream().collect(Collectors.groupingBy(
        service -> Stack.of(service.getSpec().getAnnotations()), TreeMap::new, Collectors.counting()));
    Function<String, ObjectStatus> statuses = ManagerStatuses.ofKind(in, StatusRules.STACK);
    return counts.entrySet().stream()
        .map(stack -> new StackRow(stack.getKey(), stack.getValue(), statuses.apply(stack.getKey()))).toList();
  }

  /** @param stack empty for all */
  static List<Service> services(Invocation in, String stack) {
    ListServicesRequest.Builder request = ListServicesRequest.newBuilder();
    request.getFiltersBuilder().putLabels(Stack.LABEL, stack);
    return in.control().listServices(request.build()).getServicesList().stream()
        .sorted(Comparator.comparing(service -> service.getSpec().getAnnotations().getName())).toList();
  }

  static List<Service> servicesOrFail(Invocation in, String stack) {
    List<Service> services = stack.isEmpty() ? List.of() : services(in, stack);
    if (services.isEmpty()) {
      throw Lookup.unknown("stack", stack, () -> stacks(in).stream().map(StackRow::name).toList());
    }
    return services;
  }

  private static List<ServiceRow> rows(Invocation in) {
    List<Service> services = servicesOrFail(in, in.argument());
    Map<String, ServiceStatus> statuses = Statuses.of(in, services);
    return services.stream().map(service -> new ServiceRow(service,
        statuses.getOrDefault(service.getId(), ServiceStatus.getDefaultInstance()))).toList();
  }

  private static Set<String> addTasks(ListTasksRequest.Filters.Builder filters, Invocation in) {
    return TaskHistory.select(filters, in.arguments().stream().flatMap(stack -> servicesOrFail(in, stack).stream()).toList());
  }
}
