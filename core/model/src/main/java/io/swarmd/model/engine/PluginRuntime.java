package io.swarmd.model.engine;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.GenericRuntimeSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.plugin.PluginSpec;
import java.util.Optional;

/** Reads and writes the runtime of plugin services, whose tasks each keep an Engine plugin installed. Pure. */
public final class PluginRuntime {

  public static final String KIND = "plugin";
  private static final String TYPE_URL = "types.docker.com/RuntimePlugin";

  private PluginRuntime() {}

  public static boolean isUsedBy(TaskSpec task) {
    return task.getGeneric().getKind().equals(KIND);
  }

  public static GenericRuntimeSpec of(PluginSpec plugin) {
    return GenericRuntimeSpec.newBuilder().setKind(KIND)
        .setPayload(Any.newBuilder().setTypeUrl(TYPE_URL).setValue(plugin.toByteString())).build();
  }

  /** What a list shows as a task's image. For a plugin, that is its reference in the registry. */
  public static String imageOrPlugin(TaskSpec task) {
    return read(task).map(PluginSpec::getRemote).orElse(task.getContainer().getImage());
  }

  /** Empty for other runtimes, and for a malformed payload: the control API stores any. */
  public static Optional<PluginSpec> read(TaskSpec task) {
    if (!isUsedBy(task)) {
      return Optional.empty();
    }
    try {
      return Optional.of(PluginSpec.parseFrom(task.getGeneric().getPayload().getValue()));
    } catch (InvalidProtocolBufferException malformed) {
      return Optional.empty();
    }
  }
}
