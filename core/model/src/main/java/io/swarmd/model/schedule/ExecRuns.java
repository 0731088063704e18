package io.swarmd.model.schedule;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.ScheduledCommand;
import io.swarmd.api.v1.ScheduledCommands;
import java.util.List;
import java.util.Optional;

/**
 * Stores the runs of a service's {@link ExecJob}s in a separate resource, so that a run neither changes the version of the
 * service under a user's update, nor wakes the loops that follow services. Pure.
 */
public final class ExecRuns {

  private static final String KIND = "swarmd.scheduled-commands";
  private static final String ID_PREFIX = "commands.";

  /** The kind of the resources. Resources need an extension of this name. */
  public static final Extension EXTENSION = Extension.newBuilder().setId(KIND)
      .setAnnotations(Annotations.newBuilder().setName(KIND))
      .setDescription("Last runs of commands in tasks, kept by managers").build();

  private ExecRuns() {}

  public static String resourceId(String serviceId) {
    return ID_PREFIX + serviceId;
  }

  /** Empty for a resource that users have made. */
  public static Optional<String> serviceId(Resource stored) {
    return Optional.of(stored.getId()).filter(id -> id.startsWith(ID_PREFIX)).map(id -> id.substring(ID_PREFIX.length()));
  }

  /** What is stored of a job; only its name if nothing is. */
  public static ScheduledCommand of(String name, Optional<Resource> stored) {
    return stored.map(ExecRuns::read).orElse(List.of()).stream().filter(command -> command.getName().equals(name)).findFirst()
        .orElseGet(() -> ScheduledCommand.newBuilder().setName(name).build());
  }

  public static List<ScheduledCommand> read(Resource stored) {
    try {
      return stored.getPayload().unpack(ScheduledCommands.class).getCommandsList();
    } catch (InvalidProtocolBufferException changedByUsers) {
      return List.of();
    }
  }

  /** The resource to store. */
  public static Resource with(List<ScheduledCommand> commands, String serviceId, Optional<Resource> stored) {
    return stored.map(Resource::toBuilder).orElseGet(() -> Resource.newBuilder().setId(resourceId(serviceId)).setKind(KIND)
        .setAnnotations(Annotations.newBuilder().setName(KIND + "." + serviceId)))
        .setPayload(Any.pack(ScheduledCommands.newBuilder().addAllCommands(commands).build())).build();
  }
}
