package io.swarmd.model.log;

import com.google.protobuf.ByteString;
import io.swarmd.api.LogMessage;
import io.swarmd.api.v1.LogSearch;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Pattern;

/** Decides which lines a search selects (docs/reference/web-api.md). Nodes, leaders and readers all apply it. Pure. */
public final class LogFilter {

  /** A reader asks for one line more than it shows, to learn whether there are older ones. */
  public static final int MAX_LINES = 10_001;

  private static final Pattern TERMINAL_SEQUENCE = Pattern.compile("\\e\\[[0-9;?]*+[A-Za-z]");

  private final LogSearch search;
  private final String text;

  public LogFilter(LogSearch search) {
    this.search = search;
    this.text = search.getText().toLowerCase(Locale.ROOT);
  }

  /** Whether the message says why lines may be missing, and is no line itself. */
  public static boolean isWarning(LogMessage message) {
    return !message.hasTimestamp();
  }

  public boolean selectsTask(String taskId) {
    return search.getTaskId().isEmpty() || search.getTaskId().equals(taskId);
  }

  public boolean matches(LogMessage line) {
    return selectsTask(line.getContext().getTaskId()) && matches(WireTime.instant(line.getTimestamp()), line.getData());
  }

  public boolean matches(Instant at, ByteString data) {
    return !(search.hasUntil() && at.isAfter(WireTime.instant(search.getUntil())))
        && (text.isEmpty() || visibleText(data).toLowerCase(Locale.ROOT).contains(text));
  }

  private static String visibleText(ByteString data) {
    return TERMINAL_SEQUENCE.matcher(data.toStringUtf8()).replaceAll("");
  }
}
