package io.swarmd.swarmctl.logs;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogStream;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.text.Times;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * Prints log lines. For people, lines go to the stream that the task wrote them to, with the task's name in front (control sheet,
 * 18.2). In JSON format each line is an object on standard output.
 */
final class LinePrinter {

  private static final String ARROW = "\u276f ";

  private final Invocation in;
  private final TaskNames names;

  LinePrinter(Invocation in, TaskNames names) {
    this.in = in;
    this.names = names;
  }

  void print(LogMessage line) {
    if (in.json()) {
      in.out().println(json(line));
    } else {
      PrintStream out = line.getStream() == LogStream.LOG_STREAM_STDERR ? in.err() : in.out();
      out.writeBytes(VisibleText.value(prefix(line)).getBytes(StandardCharsets.UTF_8));
      out.writeBytes(line.getData().toByteArray());
    }
  }

  private String prefix(LogMessage line) {
    StringBuilder prefix = new StringBuilder();
    if (in.on(ReadingOptions.TIMESTAMPS.name())) {
      prefix.append(Times.exact(line.getTimestamp())).append(' ');
    }
    if (!in.on(ReadingOptions.RAW.name())) {
      prefix.append(names.source(line.getContext())).append(ARROW);
    }
    if (in.on(ReadingOptions.DETAILS.name()) && line.getAttrsCount() > 0) {
      prefix.append(line.getAttrsList().stream().map(attribute -> attribute.getKey() + "=" + attribute.getValue())
          .sorted().collect(Collectors.joining(","))).append(' ');
    }
    return prefix.toString();
  }

  private String json(LogMessage line) {
    Struct.Builder object = Struct.newBuilder();
    if (line.hasTimestamp()) {
      put(object, "timestamp", Times.exact(line.getTimestamp()));
    }
    put(object, "stream", line.getStream() == LogStream.LOG_STREAM_STDERR ? "stderr" : "stdout");
    names.slot(line.getContext()).ifPresent(slot -> put(object, "task", slot));
    put(object, "node", names.node(line.getContext().getNodeId()));
    put(object, "taskId", line.getContext().getTaskId());
    put(object, "serviceId", line.getContext().getServiceId());
    put(object, "nodeId", line.getContext().getNodeId());
    put(object, "data", line.getData().toStringUtf8());
    if (line.getAttrsCount() > 0) {
      Struct.Builder attributes = Struct.newBuilder();
      line.getAttrsList().forEach(attribute -> put(attributes, attribute.getKey(), attribute.getValue()));
      object.putFields("details", Value.newBuilder().setStructValue(attributes).build());
    }
    return Output.jsonLine(object.build());
  }

  private static void put(Struct.Builder object, String name, String value) {
    object.putFields(name, Value.newBuilder().setStringValue(value).build());
  }

  /** Flushes the output; returns false when it is closed. */
  boolean flush() {
    in.err().flush();
    return !in.out().checkError();
  }
}
