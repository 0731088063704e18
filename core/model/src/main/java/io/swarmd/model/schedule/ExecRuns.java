package io.swarmd.model.schedule;

import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.ScheduledCommand;
import io.swarmd.api.v1.ScheduledCommands;
import io.swarmd.model.record.InternalResources;
import java.util.List;
import java.util.Optional;

/**
 * Stores the runs of a service's {@link ExecJob}s in a separate resource, so that a run neither changes the version of the
 * service under a user's update, nor wakes the loops that follow services. Pure.
 */
public final class ExecRuns {

  private static final String KIND = "swarmd.scheduled-commands";
  private static final String ID_PREFIX = "commands.";

  public static final Extension EXTENSION = InternalResources.extension(KIND, "Last runs of commands in tasks, kept by managers");

  private ExecRuns() {}

  public static String resourceId(String serviceId) {
    return ID_PREFIX + serviceId;
  }

  /** Empty for a user-created resource. */
  public static Optional<String> serviceId(Resource stored) {
    return Optional.of(stored.getId()).filter(id -> id.startsWith(ID_PREFIX)).map(id -> id.substring(ID_PREFIX.length()));
  }

  /** A job's stored state; only its name if there is none. */
  public static ScheduledCommand of(String name, Optional<Resource> stored) {
    return stored.map(ExecRuns::read).orElse(List.of()).stream().filter(command -> command.getName().equals(name)).findFirst()
        .orElseGet(() -> ScheduledCommand.newBuilder().setName(name).build());
  }

  public static List<ScheduledCommand> read(Resource stored) {
    return InternalResources.read(Optional.of(stored), ScheduledCommands.getDefaultInstance()).getCommandsList();
  }

  /** The resource to store. */
  public static Resource with(List<ScheduledCommand> commands, String serviceId, Optional<Resource> stored) {
    return InternalResources.with(KIND, resourceId(serviceId), KIND + "." + serviceId,
        ScheduledCommands.newBuilder().addAllCommands(commands).build(), stored);
  }
}
