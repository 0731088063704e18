package io.swarmd.history.event;

import io.swarmd.api.Annotations;
import io.swarmd.api.Node;
import io.swarmd.api.v1.HistoryEvent;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.history.EventType;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.Durations;
import io.swarmd.model.visibility.VisibleFields;
import java.time.Duration;
import java.util.regex.Pattern;

/** The object that an event is about. */
record EventSubject(String kind, String name, String stack, String nodeId) {

  static final String SERVICE = "service";
  static final String NODE = "node";
  static final String VOLUME = "volume";

  private static final int MAX_TEXT_LENGTH = 300;
  private static final Pattern CUT_EXEC_ERROR = Pattern.compile("\\b(exec|executable file)$");
  private static final Pattern LINE_BREAKS = Pattern.compile("\\R+");

  static EventSubject service(Annotations service) {
    return new EventSubject(SERVICE, service.getName(), Stack.of(service), "");
  }

  static EventSubject node(Node node) {
    return new EventSubject(NODE, NodeName.of(node), "", node.getId());
  }

  static EventSubject volume(String name) {
    return new EventSubject(VOLUME, name, Stack.of(VolumeNames.owner(name)), "");
  }

  EventSubject on(String otherNodeId) {
    return new EventSubject(kind, name, stack, otherNodeId);
  }

  StoredEvent.Builder event(EventType type, Level level, String text) {
    return StoredEvent.newBuilder().setEvent(HistoryEvent.newBuilder().setType(type.word()).setLevel(level).setKind(kind)
        .setName(name).setStack(stack).setNodeId(nodeId).setText(line(text)));
  }

  static StoredEvent.Builder by(String user, StoredEvent.Builder event) {
    event.getEventBuilder().setUser(user);
    return event;
  }

  /** Continues a text with an error, if there is one. The output of commands is left out, as it may hold passwords. */
  static String because(String error) {
    String safe = CUT_EXEC_ERROR.matcher(VisibleFields.withoutOutput(error)).replaceFirst("cannot run its command");
    return safe.isEmpty() ? "" : ": " + line(safe);
  }

  static String line(String text) {
    String line = LINE_BREAKS.matcher(text).replaceAll(" ");
    return line.codePointCount(0, line.length()) <= MAX_TEXT_LENGTH ? line
        : line.substring(0, line.offsetByCodePoints(0, MAX_TEXT_LENGTH)) + "...";
  }

  /** Continues a text with a duration, unless a clock was set back. */
  static String after(long seconds) {
    return seconds > 0 ? " after " + Durations.format(Duration.ofSeconds(seconds)) : "";
  }
}
