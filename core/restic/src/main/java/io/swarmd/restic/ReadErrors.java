package io.swarmd.restic;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the first error of a backup that means lost data. It sees each line of standard error, since only the end of that is
 * kept. Unknown lines count as errors. Not thread-safe.
 */
final class ReadErrors {

  private static final Pattern RETRY =
      Pattern.compile("\\w+\\(.*\\) (returned error, retrying after |operation successful after )");
  private static final Pattern NEW_MESSAGE = Pattern.compile("(error|scan|Warning|Fatal)\\b");

  /** A target's error may have several lines, such as a proxy's error page. */
  private boolean inRetry;
  private Optional<String> first = Optional.empty();

  void add(String line) {
    inRetry = RETRY.matcher(line).lookingAt() || (inRetry && !NEW_MESSAGE.matcher(line).lookingAt());
    boolean isHarmless = inRetry || line.isBlank() || line.startsWith("Warning: ") || line.contains("no such file or directory");
    if (!isHarmless && first.isEmpty()) {
      first = Optional.of(line);
    }
  }

  Optional<String> first() {
    return first;
  }
}
