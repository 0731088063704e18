package io.swarmd.swarmctl.service;

import com.google.protobuf.StringValue;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusRules;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.data.StickySlots;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.service.progress.Replicas;
import io.swarmd.swarmctl.service.progress.Statuses;
import io.swarmd.swarmctl.status.ManagerStatuses;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of {@code service status}. */
final class ServiceStatusTable {

  record Row(Service service, ServiceStatus counts, ObjectStatus status) {

    String name() {
      return service.getSpec().getAnnotations().getName();
    }

    String mode() {
      return modeName(ServiceMode.of(service));
    }

    String update() {
      return service.hasUpdateStatus() ? service.getUpdateStatus().getState().name() : "";
    }

    /** An unfinished update keeps its own message. */
    String message() {
      UpdateStatus update = service.getUpdateStatus();
      boolean isUnfinished = update.getState() != UpdateStatus.UpdateState.UNKNOWN && !update.hasCompletedAt();
      return !StatusRules.isProblem(status) || isUnfinished ? update.getMessage()
          : joined(status.getState() + ": " + status.getReason(), update.getMessage());
    }

    /** With a schedule, the message of the update status has the next run and skipped ones. */
    String reason() {
      String message = service.getUpdateStatus().getMessage();
      if (status.getSchedule().isEmpty()) {
        return status.getState().isEmpty() ? message : status.getReason();
      }
      boolean showsResult = status.getReason().isEmpty() && !status.getLastResult().isEmpty();
      return joined(showsResult ? "last run " + status.getLastResult().toLowerCase(Locale.ROOT) : status.getReason(), message,
          "schedule " + status.getSchedule());
    }

    private static String joined(String... parts) {
      return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
    }

    String json() {
      String json = Output.jsonWithZeros(counts);
      for (Map.Entry<String, String> field : List.of(Map.entry("name", name()), Map.entry("mode", mode()),
          Map.entry("update", update()), Map.entry("message", message()))) {
        json = Output.withField(json, field.getKey(), Output.json(StringValue.of(field.getValue())));
      }
      return ManagerStatuses.addTo(json, status);
    }
  }

  static final Listing<Row> LISTING = Listing.<Row>of(2, row -> row.service.getId(), Row::json)
      .column("Name", Row::name)
      .wideOrPiped()
      .column("Mode", Row::mode)
      .column("Desired", row -> Long.toUnsignedString(row.counts.getDesiredTasks()))
      .column("Running", row -> Long.toUnsignedString(row.counts.getRunningTasks()))
      .column("Completed", row -> Long.toUnsignedString(row.counts.getCompletedTasks()))
      .state("Update", Row::update)
      .column("Message", Row::message)
      .onTerminal()
      .state("State", row -> row.status.getState())
      .column("Replicas", row -> StateName.SCHEDULED.isStateOf(row.status) ? "" : Replicas.whole(row.service, row.counts))
      .age("Since", row -> row.status.getSince())
      .column("Reason", Row::reason)
      .byName()
      .column("Next Step", row -> row.status.getNextStep())
      .column("ID", row -> row.service.getId());

  private ServiceStatusTable() {}

  static String modeName(ServiceMode mode) {
    return mode == ServiceMode.UNSET ? "" : mode.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static void show(Invocation in, Supplier<List<Service>> services) {
    LISTING.show(in, () -> rows(in, services.get()), rows -> printDetails(in, rows));
  }

  private static List<Row> rows(Invocation in, List<Service> services) {
    Map<String, ServiceStatus> counts = in.on(Output.QUIET.name()) ? Map.of() : Statuses.of(in, services);
    Function<String, ObjectStatus> statuses = ManagerStatuses.ofKind(in, StatusRules.SERVICE);
    return services.stream().map(service -> new Row(service,
        counts.getOrDefault(service.getId(), ServiceStatus.getDefaultInstance()), statuses.apply(service.getId()))).toList();
  }

  private static void printDetails(Invocation in, List<Row> rows) {
    if (in.writesToTerminal() && rows.size() == 1 && StatusRules.isProblem(rows.getFirst().status)) {
      in.out().println();
      in.out().println("Next step: " + rows.getFirst().status.getNextStep());
    }
    List<Service> services = rows.stream().map(Row::service).toList();
    ScalingTable.print(in, services);
    ExecJobTable.print(in, services);
    RolloutDetails.print(in, services);
    StickySlots.print(in, services);
  }
}
