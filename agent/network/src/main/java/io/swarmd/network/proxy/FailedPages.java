package io.swarmd.network.proxy;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.FailedPage;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The pages for which tasks have sent server errors, from the table {@code failed} of haproxy.cfg. */
final class FailedPages {

  private static final int MAX_PER_TASK = 8;
  /** HAProxy cuts longer keys. */
  private static final int MAX_KEY_LENGTH = 319;
  /** Keys in which HAProxy has escaped a character do not match. */
  private static final Pattern ENTRY =
      Pattern.compile(" key=((\\w+)\\|([^|\\s]+)\\|([\\w.-]+)(/[!-~&&[^\\\\]]*)) .*http_req_cnt=(\\d{1,18})");

  private FailedPages() {}

  /** Adds the pages to the tasks that have failed requests. Blocks. */
  static void addTo(DoorCounters.Builder counters, HaproxySocket socket) throws IOException {
    if (counters.getTasksMap().values().stream().allMatch(task -> task.getBad() == 0)) {
      return;
    }
    List<Matcher> entries = socket.query("show table failed").lines().map(ENTRY::matcher).filter(Matcher::find)
        .filter(entry -> entry.group(1).length() < MAX_KEY_LENGTH && counters.containsTasks(entry.group(2)))
        .sorted(Comparator.comparingLong(FailedPages::count).reversed()).toList();
    for (Matcher entry : entries) {
      CountedRequests task = counters.getTasksOrThrow(entry.group(2));
      if (task.getFailedPagesCount() < MAX_PER_TASK) {
        counters.putTasks(entry.group(2), task.toBuilder().addFailedPages(FailedPage.newBuilder().setRoute(entry.group(3))
            .setHost(entry.group(4)).setPath(entry.group(5)).setCount(count(entry))).build());
      }
    }
  }

  private static long count(Matcher entry) {
    return Long.parseLong(entry.group(6));
  }
}
