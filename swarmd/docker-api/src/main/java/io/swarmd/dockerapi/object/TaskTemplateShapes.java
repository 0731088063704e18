package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.DRIVER;
import static io.swarmd.dockerapi.object.CommonShapes.PLATFORM;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Placement;
import io.swarmd.api.PlacementPreference;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.SpreadOver;
import io.swarmd.api.TaskSpec;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.dockerapi.shape.Words;
import io.swarmd.model.engine.PluginRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** JSON of the task template of a service (engine sheet, 5.5). */
final class TaskTemplateShapes {

  /** The version that added swap limits. */
  private static final int SWAP = 52;

  private static final Shape LIMITS = Shape.of(Resources.getDefaultInstance())
      .field("NanoCPUs", "nano_cpus")
      .field("MemoryBytes", "memory_bytes")
      .refused("GenericResources", "they are reserved, not limited").build();

  private static final Shape RESOURCES = Shape.of(ResourceRequirements.getDefaultInstance())
      .field("Limits", "limits", LIMITS)
      .field("Reservations", "reservations", CommonShapes.RESOURCES)
      .field("SwapBytes", "swap_bytes").onlySince(SWAP)
      .field("MemorySwappiness", "memory_swappiness").onlySince(SWAP)
      .then(TaskTemplateShapes::checkSwap)
      .settings().build();

  private static final Shape RESTART = Shape.of(RestartPolicy.getDefaultInstance())
      .always("Condition", "condition", Words.of(RestartPolicy.RestartCondition.getDescriptor()).dashed()
          .otherwise(RestartPolicy.RestartCondition.ANY).refusing("invalid RestartCondition: \"%s\""))
      .field("Delay", "delay")
      .always("MaxAttempts", "max_attempts")
      .field("Window", "window").build();

  private static final Shape PREFERENCE = Shape.of(PlacementPreference.getDefaultInstance())
      .member(new KindOfPreference())
      .field("Spread", "spread", Shape.of(SpreadOver.getDefaultInstance())
          .always("SpreadDescriptor", "spread_descriptor").build()).build();

  private static final Shape PLACEMENT = Shape.of(Placement.getDefaultInstance())
      .field("Constraints", "constraints")
      .field("Preferences", "preferences", PREFERENCE).since(28)
      .field("MaxReplicas", "max_replicas").onlySince(40)
      .field("Platforms", "platforms", PLATFORM).since(30)
      .then(TaskTemplateShapes::dropUnknownPreferences)
      .settings().build();

  static final Shape NETWORK = Shape.of(NetworkAttachmentConfig.getDefaultInstance())
      .identity("Target")
      .field("Target", "target")
      .field("Aliases", "aliases")
      .field("DriverOpts", "driver_attachment_opts").since(30).build();

  /** The template in a service; {@link #OF_TASK} lacks the runtime's name. */
  static final Shape OF_SERVICE = table().member(new Runtime(true))
      .refused("NetworkAttachmentSpec", "a service cannot be a network attachment").build();
  static final Shape OF_TASK = table().member(new Runtime(false)).build();

  private TaskTemplateShapes() {}

  private static Shape.Table table() {
    return Shape.of(TaskSpec.getDefaultInstance())
        .field("ContainerSpec", "container", ContainerShapes.CONTAINER)
        .member(new TaskResources(RESOURCES))
        .field("RestartPolicy", "restart", RESTART)
        .field("Placement", "placement", PLACEMENT)
        .field("Networks", "networks", NETWORK).since(25)
        .field("LogDriver", "log_driver", DRIVER)
        .always("ForceUpdate", "force_update").since(25);
  }

  /** Removes the swap limit when an older client, which does not know it, removes the memory limit that it needs. */
  private static void checkSwap(ResourceRequirements.Builder resources, FieldLocation place) {
    if (resources.hasSwapBytes() && resources.getLimits().getMemoryBytes() == 0) {
      if (!place.knows(SWAP)) {
        resources.clearSwapBytes();
        return;
      }
      throw new BodyFault("invalid Resources: SwapBytes requires a memory limit (Limits.MemoryBytes)");
    }
  }

  /** Removes preferences of newer managers, which JSON cannot show here. */
  private static void dropUnknownPreferences(Placement.Builder placement, FieldLocation place) {
    List<PlacementPreference> known =
        placement.getPreferencesList().stream().filter(PlacementPreference::hasSpread).toList();
    placement.clearPreferences().addAllPreferences(known);
  }

  /** Only {@code Spread} exists; newer clients may send others, which are refused. */
  record KindOfPreference() implements Member.Located {

    @Override
    public void write(Message message, ObjectNode json) {}

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      List<String> kinds = new ArrayList<>();
      json.fieldNames().forEachRemaining(kinds::add);
      if (!kinds.isEmpty() && Member.find(json, "Spread").isEmpty()) {
        throw new BodyFault("invalid " + place + ": \"" + String.join("\", \"", kinds) + "\" is not Spread");
      }
    }
  }

  /**
   * The runtime's name. Tasks run containers or plugins; network attachments are shown but cannot be created.
   *
   * @param named whether to write the name for containers, too
   */
  record Runtime(boolean named) implements Member.Located {

    @Override
    public void write(Message message, ObjectNode json) {
      TaskSpec spec = (TaskSpec) message;
      if (spec.hasAttachment()) {
        json.putObject("NetworkAttachmentSpec").put("ContainerID", spec.getAttachment().getContainerId());
        json.put("Runtime", "attachment");
      } else if (spec.hasGeneric()) {
        PluginRuntime.read(spec).ifPresent(plugin -> json.set(PluginShapes.FIELD, PluginShapes.SPEC.toJson(plugin)));
        json.put("Runtime", spec.getGeneric().getKind());
      } else if (named) {
        json.put("Runtime", "container");
      }
    }

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      String runtime = Member.find(json, "Runtime").map(JsonNode::asText).orElse("");
      switch (runtime) {
        case "", "container" -> {
          PluginShapes.requireNone(json, place);
          if (!((TaskSpec.Builder) builder).hasContainer()) {
            throw new BodyFault("mismatched Runtime and *Spec fields");
          }
        }
        case PluginRuntime.KIND -> ((TaskSpec.Builder) builder).setGeneric(PluginShapes.read(json, place));
        case "attachment" -> throw new BodyFault("invalid Runtime \"attachment\": a service cannot be a network attachment");
        default -> throw new BodyFault("invalid TaskSpec: unknown Runtime \"" + runtime + "\"");
      }
    }
  }

  /** {@code Resources}. Its limits include the number of processes, which the cluster stores in the container spec. */
  record TaskResources(Shape requirements) implements Member.Located {

    private static final String NAME = "Resources";
    private static final String LIMITS = "Limits";
    private static final String PROCESSES = "Pids";
    /** The version that added the limit of processes. */
    private static final int SINCE = 41;

    @Override
    public void write(Message message, ObjectNode json) {
      TaskSpec task = (TaskSpec) message;
      if (task.hasResources()) {
        json.set(NAME, requirements.toJson(task.getResources()));
      }
      long most = task.getContainer().getPidsLimit();
      if (most != 0) {
        json.withObject("/" + NAME).withObject("/" + LIMITS).put(PROCESSES, most);
      }
    }

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      TaskSpec.Builder task = (TaskSpec.Builder) builder;
      Optional<JsonNode> sent = Member.find(json, NAME);
      Optional<JsonNode> most = sent.flatMap(all -> Member.find(all, LIMITS)).flatMap(all -> Member.find(all, PROCESSES));
      if (task.hasContainer() && place.knows(SINCE)) {
        task.getContainerBuilder().setPidsLimit(most.map(TaskResources::number).orElse(0L));
      }
      Optional<Object> stored = task.hasResources() ? Optional.of(task.getResources()) : Optional.empty();
      FieldLocation here = place.member(NAME);
      task.clearResources();
      sent.map(all -> requirements.onto(stored.orElse(ResourceRequirements.getDefaultInstance()), all, here))
          .or(() -> requirements.whenAbsent(stored, here)).map(ResourceRequirements.class::cast)
          .flatMap(all -> task.getContainer().getPidsLimit() != 0 ? own(all, stored) : Optional.of(all))
          .ifPresent(task::setResources);
    }

    /** Returns the other resources if they were stored or sent, and are not only there for the limit of processes. */
    private static Optional<ResourceRequirements> own(ResourceRequirements all, Optional<Object> stored) {
      ResourceRequirements was = (ResourceRequirements) stored.orElse(ResourceRequirements.getDefaultInstance());
      ResourceRequirements own = was.hasLimits() || !all.getLimits().equals(Resources.getDefaultInstance()) ? all
          : all.toBuilder().clearLimits().build();
      return Optional.of(own).filter(left -> stored.isPresent() || !left.equals(ResourceRequirements.getDefaultInstance()));
    }

    private static long number(JsonNode most) {
      if (!most.canConvertToLong()) {
        throw new BodyFault("invalid Resources: Limits.Pids must be a whole number");
      }
      return most.longValue();
    }
  }
}
