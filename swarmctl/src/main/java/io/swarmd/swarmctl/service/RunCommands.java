package io.swarmd.swarmctl.service;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.update.ServiceAction;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.reach.OneOffCommand;
import io.swarmd.swarmctl.service.progress.Progress;
import io.swarmd.swarmctl.service.progress.Statuses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Commands that stop, start, restart, run and promote existing services. */
final class RunCommands {

  private static final List<Flag> WAITING = Flag.together(Progress.FLAGS, List.of(Progress.QUIET));

  private RunCommands() {}

  static Command stop() {
    return command("stop", "Stop all tasks of services until they are started again", (service, spec) ->
        spec.getAnnotationsBuilder().putLabels(ServiceOption.STOPPED.label(), "true"));
  }

  static Command start() {
    return command("start", "Start stopped services with their current spec",
        (service, spec) -> spec.getAnnotationsBuilder().removeLabels(ServiceOption.STOPPED.label()));
  }

  static Command restart() {
    return command("restart", "Replace all tasks of services according to their update settings", checked(ServiceAction.RESTART));
  }

  static Command run() {
    return Command.of("run", "Run jobs or scheduled services now, or a one-off command with a service's settings",
        "<service ID>... | <service ID>[.<slot>] -- <command> [<argument>...]", ArgumentRule.some("service ID missing"),
        Flag.together(WAITING, OneOffCommand.FLAGS), in -> {
          if (in.argumentsBeforeDashes().isEmpty()) {
            rejectFlags(in, OneOffCommand.FLAGS, "needs a command: write SERVICE -- COMMAND");
            runAgain(in);
          } else {
            rejectFlags(in, WAITING, "is for jobs, not for a command after --");
            OneOffCommand.run(in);
          }
        });
  }

  private static void rejectFlags(Invocation in, List<Flag> flags, String why) {
    flags.stream().filter(flag -> in.given(flag.name())).findFirst().ifPresent(flag -> {
      throw new UsageException(flag.name() + " " + why);
    });
  }

  private static void runAgain(Invocation in) {
    change(in, checked(ServiceAction.RUN).andThen((service, _) -> reject(ServiceAction.overlapRejection(service,
        () -> Statuses.of(in, List.of(service)).get(service.getId()).getRunningTasks()))));
  }

  static Command promote() {
    return command("promote", "Promote a canary or blue-green version", checked(ServiceAction.PROMOTE));
  }

  private static Command command(String name, String help, BiConsumer<Service, ServiceSpec.Builder> change) {
    return Command.of(name, help, "<service ID>...", ArgumentRule.some("service ID missing"), WAITING,
        in -> change(in, change));
  }

  private static void change(Invocation in, BiConsumer<Service, ServiceSpec.Builder> change) {
    List<Service> changed = new ArrayList<>();
    for (String typed : in.arguments()) {
      Service stored = Objects.service(in.control(), typed);
      ServiceSpec.Builder spec = stored.getSpec().toBuilder();
      change.accept(stored, spec);
      if (!spec.build().equals(stored.getSpec())) {
        UpdateServiceResponse response = in.control().updateService(UpdateServiceRequest.newBuilder()
            .setServiceId(stored.getId()).setServiceVersion(stored.getMeta().getVersion()).setSpec(spec).build());
        in.warn(response.getAdvice().getWarningsList());
        changed.add(response.getService());
      }
      in.out().println(typed);
    }
    changed.forEach(service -> Progress.follow(in, service));
  }

  private static BiConsumer<Service, ServiceSpec.Builder> checked(ServiceAction action) {
    return (service, spec) -> {
      reject(action.rejection(service));
      action.applyTo(spec);
    };
  }

  private static void reject(Optional<String> why) {
    if (why.isPresent()) {
      throw new CommandException(why.get());
    }
  }
}
