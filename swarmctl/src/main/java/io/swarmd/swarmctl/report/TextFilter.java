package io.swarmd.swarmctl.report;

import com.google.common.io.Resources;
import io.swarmd.model.visibility.VisibleFields;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Filters errors and log lines, which may quote values that no client knows: those of secrets, and of removed services. So a word
 * stays only if it names an object, is a small number, or occurs in the manual's pages about messages. Any other becomes a
 * placeholder such as {@code #7}, the same one each time. Not thread-safe.
 */
final class TextFilter {

  /** Without the punctuation around it. A URL or an assignment is one word. */
  private static final Pattern WORD = Pattern.compile("[^\\s\"'`()\\[\\]{},.:;|](\\S*[^\\s\"'`()\\[\\]{},.:;|])?");
  private static final Pattern QUOTE_OR_WORD = Pattern.compile("\"[^\"]+\"|" + WORD);
  private static final Pattern HARMLESS = Pattern.compile("\\d{1,3}([./]\\d{1,2}){0,2}(%|ms|s|m|h)?|\\d{1,5}/(tcp|udp)"
      + "|(java|io|org|com)\\.[a-z0-9.]+[A-Z][\\w$.<>]*(Exception|Error|\\(\\w+\\.java:\\d+)");
  private static final Pattern PORT_OR_SLOT = Pattern.compile("]?[:.]\\d{1,5}$");
  private static final Pattern LOG_LINE =
      Pattern.compile("(time=\"[-\\d:.TZ]+\" level=[a-z]+ )msg=\"(.*?)\"(?: error=\"(.*)\")?( module=\\w+)");
  /** What {@code swarmd check} prints, and these pages lack. */
  private static final String CHECK_WORDS = """
      advertises bridges chrony clocks ct depend dnat docker-bridges faster firewall-cmd firewalld forwarded found gib iifname
      incoming inspected link must nftables package persistent provided put reboot releases responses routing saddr scheme
      set-ntp sport ss sudo suggest swarmd-gw synchronized systemd-timesyncd timedatectl upgrading
      """;
  private static final Set<String> VOCABULARY = Stream.concat(Stream.of(CHECK_WORDS),
          Stream.of("reference/messages", "reference/labels", "reference/swarmd", "operate/status", "operate/troubleshooting")
              .map(TextFilter::read))
      .flatMap(text -> words(text).stream()).map(TextFilter::lower).collect(Collectors.toUnmodifiableSet());

  private final Set<String> names = new HashSet<>();
  /** Values of one word, and each two adjacent words of longer ones. */
  private final Set<String> values = new HashSet<>();
  private final Map<String, String> placeholders = new HashMap<>();

  private static String read(String page) {
    try {
      return Resources.toString(Resources.getResource(TextFilter.class, page + ".md"), StandardCharsets.UTF_8);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private static List<String> words(String text) {
    return WORD.matcher(text).results().map(MatchResult::group).toList();
  }

  private static String lower(String word) {
    return word.toLowerCase(Locale.ROOT);
  }

  void allow(String name) {
    names.add(name);
  }

  /** Hides a value even if it consists of ordinary words. */
  void forbid(String value) {
    List<String> words = words(value);
    if (words.size() == 1) {
      values.addAll(words);
    }
    for (int next = 1; next < words.size(); next++) {
      values.add(words.get(next - 1) + " " + words.get(next));
    }
  }

  private String placeholder(String text) {
    return placeholders.computeIfAbsent(text, _ -> "#" + (placeholders.size() + 1));
  }

  String filter(String whole) {
    String text = VisibleFields.withoutOutput(whole);
    List<MatchResult> words = QUOTE_OR_WORD.matcher(text).results().toList();
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (int at = 0; at < words.size(); at++) {
      String word = words.get(at).group();
      boolean isValue = values.contains(word) || (at > 0 && values.contains(words.get(at - 1).group() + " " + word))
          || (at + 1 < words.size() && values.contains(word + " " + words.get(at + 1).group()));
      boolean stays = isName(word) || (!isValue && (VOCABULARY.contains(lower(word)) || HARMLESS.matcher(word).matches()));
      result.append(text, copied, words.get(at).start()).append(stays ? word : placeholder(word));
      copied = words.get(at).end();
    }
    return result.append(text, copied, text.length()).toString();
  }

  private boolean isName(String word) {
    return names.contains(word.replace("\"", ""))
        || (!values.contains(word) && names.contains(PORT_OR_SLOT.matcher(word).replaceFirst("")));
  }

  /** Keeps the time, level and module of a line of the daemon's log. */
  String filterLine(String line) {
    Matcher log = LOG_LINE.matcher(line);
    if (!log.matches()) {
      return filter(line);
    }
    String message = log.group(2) + (log.group(3) == null ? "" : ": " + log.group(3));
    return log.group(1) + filter(message.replace("\\\"", "\"")) + log.group(4);
  }
}
