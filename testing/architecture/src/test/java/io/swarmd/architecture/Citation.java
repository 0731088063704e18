package io.swarmd.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A comment's citation of docs/reference, such as {@code (PAGE, 2.3 rule 6, 4.1 and section 10)}.
 *
 * @param text as written
 * @param topic the prefix of its directory's name
 * @param numbers the possible readings of each: a section, or a rule of the preceding section
 */
record Citation(String text, String topic, List<String[]> numbers) {

  private static final String DESIGN = "design";
  private static final Pattern BEGINNING = Pattern.compile("\\b(?!(?:the|a|this|that|fact) )([A-Za-z][a-z-]+) sheets?"
      + "(?=[,;.:)'*]| \\*/)|\\b[dD]esign notes(?=[,;.:)])|\\bdocs/reference/([a-z-]+)[a-z/-]*\\.md(?=, )");
  /** A rule may be a row such as 8c; the letter is ignored. */
  private static final Pattern NUMBER = Pattern.compile("[,;]? (?:and |to |or )?"
      + "(?:(sections?|rules?|table|steps?) )?(\\d+(?:\\.\\d+)*|[A-H]\\d?)(?:(?<=\\d)[a-z])?\\b");
  /** A line break within a comment. */
  private static final Pattern LINE_END = Pattern.compile("\\n\\s*(?:\\*(?!/)|//)?\\s*");

  static List<Citation> in(String source) {
    if (!source.contains("sheet") && !source.contains("esign notes") && !source.contains("docs/reference/")) {
      return List.of();
    }
    String text = LINE_END.matcher(source).replaceAll(" ");
    List<Citation> found = new ArrayList<>();
    Matcher beginning = BEGINNING.matcher(text);
    Matcher number = NUMBER.matcher(text);
    while (beginning.find()) {
      List<String[]> numbers = new ArrayList<>();
      String section = "";
      int end = beginning.end();
      while (number.region(end, text.length()).lookingAt()) {
        end = number.end();
        String named = number.group(2);
        numbers.add(new String[] {named, section + "." + named});
        boolean isSection = number.group(1) != null && number.group(1).startsWith("section");
        if (section.isEmpty() || isSection || named.contains(".")) {
          section = named;
        }
      }
      String topic = Stream.of(beginning.group(1), beginning.group(2)).filter(Objects::nonNull).findFirst().orElse(DESIGN)
          .toLowerCase(Locale.ROOT);
      found.add(new Citation(text.substring(beginning.start(), end), topic, numbers));
    }
    return found;
  }
}
