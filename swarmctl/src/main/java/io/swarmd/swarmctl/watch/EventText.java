package io.swarmd.swarmctl.watch;

import io.swarmd.api.Annotations;
import io.swarmd.api.Object;
import io.swarmd.api.Task;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchMessage.Event;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.lookup.Names;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Formats events of a watch. */
final class EventText {

  private static final String PREFIX = "WATCH_ACTION_";

  private EventText() {}

  /** Returns the time, the version to resume from, the kind of object, the action, and the object's id and name. */
  static String line(Instant now, WatchMessage message, Event event) {
    Object object = event.getObject();
    return String.join(" ", now.truncatedTo(ChronoUnit.SECONDS).toString(),
        message.hasVersion() ? Long.toUnsignedString(message.getVersion().getIndex()) : "-",
        object.getObjectCase().name().toLowerCase(Locale.ROOT),
        event.getAction().name().substring(PREFIX.length()).toLowerCase(Locale.ROOT), subject(object)).stripTrailing();
  }

  private static String subject(Object object) {
    return switch (object.getObjectCase()) {
      case NODE -> object.getNode().getId() + " " + Names.of(object.getNode()) + " "
          + object.getNode().getStatus().getState();
      case TASK -> object.getTask().getId() + " " + name(object.getTask()) + " "
          + object.getTask().getStatus().getState();
      case SERVICE -> named(object.getService().getId(), object.getService().getSpec().getAnnotations());
      case NETWORK -> named(object.getNetwork().getId(), object.getNetwork().getSpec().getAnnotations());
      case CLUSTER -> named(object.getCluster().getId(), object.getCluster().getSpec().getAnnotations());
      case SECRET -> named(object.getSecret().getId(), object.getSecret().getSpec().getAnnotations());
      case CONFIG -> named(object.getConfig().getId(), object.getConfig().getSpec().getAnnotations());
      case VOLUME -> named(object.getVolume().getId(), object.getVolume().getSpec().getAnnotations());
      case RESOURCE -> named(object.getResource().getId(), object.getResource().getAnnotations())
          + " " + object.getResource().getKind();
      case EXTENSION -> named(object.getExtension().getId(), object.getExtension().getAnnotations());
      case OBJECT_NOT_SET -> "";
    };
  }

  private static String named(String id, Annotations annotations) {
    return id + " " + annotations.getName();
  }

  private static String name(Task task) {
    return task.getServiceAnnotations().getName() + "." + Long.toUnsignedString(task.getSlot());
  }

  /** Returns the message as JSON in one line. */
  static String json(WatchMessage message) {
    return Output.jsonLine(withoutSecrets(message));
  }

  /** Managers send watchers whole objects (control sheet, 15), so secrets are removed here. */
  private static WatchMessage withoutSecrets(WatchMessage message) {
    WatchMessage.Builder shown = VisibleFields.of(message).toBuilder();
    for (Event.Builder event : shown.getEventsBuilderList()) {
      removePayload(event.getObjectBuilder());
      if (event.hasOldObject()) {
        removePayload(event.getOldObjectBuilder());
      }
    }
    return shown.build();
  }

  /** Payloads are of types that only their users know, and JSON cannot show an unknown type. */
  private static void removePayload(Object.Builder object) {
    if (object.hasResource()) {
      object.getResourceBuilder().clearPayload();
    }
  }
}
