package io.swarmd.architecture;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The pages of docs/reference, and the design notes. Each topic is a directory with unique section numbers.
 *
 * @param sections by page: the numbers of its sections and their rules (7.1 has a rule 7.1.8)
 * @param scenarios by page of testing/scenarios: the numbers that tests may cite
 */
record Reference(Map<String, Set<String>> sections, Map<String, Set<String>> scenarios) {

  private static final Path PAGES = Checkout.file("docs/reference");
  private static final Path SCENARIOS = Checkout.file("testing/scenarios");
  private static final Pattern HEADING = Pattern.compile("#+ ((?:[A-Z]\\d*|\\d+)(?:\\.\\d+)*)\\.? .*");
  /** A numbered line of a list, or a row of a table that begins with one or several numbers. */
  private static final Pattern RULE = Pattern.compile("(?:(\\d+)\\. |\\| (\\d[\\w., ]*) \\|).*");

  static Reference read() throws IOException {
    Reference reference = new Reference(new HashMap<>(), new HashMap<>());
    for (String page : pages()) {
      reference.sections.put(page, numbers(Files.readAllLines(PAGES.resolve(page))));
    }
    try (Stream<Path> files = Files.list(SCENARIOS)) {
      for (Path page : files.toList()) {
        reference.scenarios.put(page.getFileName().toString(), numbers(Files.readAllLines(page)));
      }
    }
    reference.sections.put("design-notes.md", numbers(Files.readAllLines(Checkout.file("docs/internals/design-notes.md"))));
    return reference;
  }

  /** All pages but the index, as the index names them. */
  static List<String> pages() throws IOException {
    try (Stream<Path> files = Files.walk(PAGES)) {
      return files.filter(Files::isRegularFile).map(file -> PAGES.relativize(file).toString())
          .filter(page -> !page.equals("README.md")).toList();
    }
  }

  static String index() throws IOException {
    return Files.readString(PAGES.resolve("README.md"));
  }

  /** The numbers of sections and of the rules in them; those of rules that are in no numbered section stand alone. */
  private static Set<String> numbers(List<String> lines) {
    Set<String> numbers = new HashSet<>();
    String section = "";
    for (String line : lines) {
      Matcher heading = HEADING.matcher(line);
      Matcher rule = RULE.matcher(line);
      if (heading.matches()) {
        section = heading.group(1);
        numbers.add(section);
      } else if (rule.matches()) {
        String named = rule.group(1) == null ? rule.group(2) : rule.group(1);
        for (String number : named.split(", ")) {
          numbers.add(section.isEmpty() || number.startsWith(section + ".") ? number : section + "." + number);
        }
      }
    }
    return numbers;
  }

  boolean hasTopic(String topic) {
    return sections.keySet().stream().anyMatch(page -> isAbout(page, topic));
  }

  /** Tags and comments may write a topic with hyphens or without: takeover, take-over. */
  private static boolean isAbout(String page, String topic) {
    return page.replace("-", "").startsWith(topic.replace("-", ""));
  }

  /** Whether there is a section or rule of one of these numbers. */
  boolean hasSection(String topic, String... numbers) {
    return has(sections, topic, numbers);
  }

  boolean hasScenario(String topic, String number) {
    return has(scenarios, topic, number);
  }

  /** The scenarios that a tag names, each as its page and its number. */
  Stream<String> scenariosOf(String topic, String number) {
    return scenarios.keySet().stream().filter(page -> isAbout(page, topic)).map(page -> page + " " + number);
  }

  Stream<String> allScenarios() {
    return scenarios.entrySet().stream().flatMap(page -> page.getValue().stream().map(number -> page.getKey() + " " + number));
  }

  private static boolean has(Map<String, Set<String>> byPage, String topic, String... numbers) {
    return byPage.entrySet().stream().filter(page -> isAbout(page.getKey(), topic))
        .anyMatch(page -> Arrays.stream(numbers).anyMatch(page.getValue()::contains));
  }
}
