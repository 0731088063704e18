package io.swarmd.testtools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Says how many tests ran, which classes were slow, and which programs would let more run. Maven runs it last, and .ci/run starts
 * it from its source, so it uses nothing but the JDK.
 */
public final class TestSummary {

  /** How a skipped test's reason begins when the machine lacks programs. */
  static final String NEEDS = "needs ";

  /** A class of the quick run that takes longer is named, so that the run stays quick. */
  private static final double SLOW_SECONDS = 5;

  private int run;
  private int failed;
  private int skipped;
  private final TreeSet<String> missing = new TreeSet<>();
  private final TreeMap<String, Double> quickSeconds = new TreeMap<>();
  private final TreeSet<String> failures = new TreeSet<>();
  private final Predicate<String> maySkip;

  private TestSummary(Predicate<String> maySkip) {
    this.maySkip = maySkip;
  }

  /**
   * Arguments: the modules' directory; optionally the start time, as older reports are from other runs; and then a file of {@link
   * #allowedSkips}.
   */
  public static void main(String[] arguments) throws Exception {
    Instant since = arguments.length > 1 ? Instant.parse(arguments[1]) : Instant.MIN;
    Predicate<String> maySkip = arguments.length > 2 ? allowedSkips(Files.readAllLines(Path.of(arguments[2]))) : _ -> true;
    System.out.println(of(Path.of(arguments[0]), since, maySkip));
  }

  /** Each line is a comment, or a regular expression for {@code Class: reason}. Other skipped tests count as failed. */
  static Predicate<String> allowedSkips(List<String> lines) {
    return lines.stream().map(String::strip).filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .map(line -> Pattern.compile(line).asMatchPredicate()).reduce(_ -> false, Predicate::or);
  }

  static String of(Path modules, Instant since, Predicate<String> maySkip)
      throws IOException, ParserConfigurationException, SAXException {
    TestSummary summary = new TestSummary(maySkip);
    DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    try (Stream<Path> directories = Files.walk(modules, 3)) {
      for (Path directory : directories.map(module -> module.resolve("target/surefire-reports")).filter(Files::isDirectory)
          .sorted().toList()) {
        try (Stream<Path> files = Files.list(directory)) {
          for (Path file : files.filter(file -> file.getFileName().toString().matches("TEST-.*\\.xml")).sorted().toList()) {
            if (!Files.getLastModifiedTime(file).toInstant().isBefore(since)) {
              summary.add(parser.parse(file.toFile()).getDocumentElement(), !file.toString().endsWith("-longer.xml"));
            }
          }
        }
      }
    }
    return summary.text();
  }

  /** Counts the tests one by one. The totals in a report miss some where a class has both tests and properties. */
  private void add(Element report, boolean quick) {
    for (Element test : elements(report, "testcase")) {
      run++;
      // With classes that run in parallel, a report also has tests of other classes.
      String testClass = test.getAttribute("classname").replaceAll(".*\\.|\\(.*", "");
      if (!elements(test, "failure").isEmpty() || !elements(test, "error").isEmpty()) {
        failed++;
        failures.add("failed: " + testClass + "." + test.getAttribute("name"));
      }
      elements(test, "skipped").forEach(skip -> addSkip(testClass, reason(skip)));
      if (quick && test.hasAttribute("time")) {
        quickSeconds.merge(report.getAttribute("name"), Double.parseDouble(test.getAttribute("time")), Double::sum);
      }
    }
  }

  private void addSkip(String testClass, String reason) {
    if (!maySkip.test(testClass + ": " + reason)) {
      failed++;
      failures.add("must not be skipped: " + testClass + ": " + reason);
      return;
    }
    skipped++;
    if (reason.startsWith(NEEDS)) {
      missing.addAll(List.of(reason.substring(NEEDS.length()).split(", ")));
    }
  }

  /** A condition's reason stands alone. That of a running test follows the exception's name and precedes its stack. */
  private static String reason(Element skip) {
    String text = (skip.getAttribute("message") + "\n" + skip.getTextContent()).strip();
    return text.lines().findFirst().orElse("").replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
  }

  private static List<Element> elements(Element parent, String name) {
    NodeList found = parent.getElementsByTagName(name);
    return Stream.iterate(0, index -> index < found.getLength(), index -> index + 1)
        .map(index -> (Element) found.item(index)).toList();
  }

  private String text() {
    StringBuilder text = new StringBuilder();
    String slow = quickSeconds.entrySet().stream().filter(each -> each.getValue() > SLOW_SECONDS)
        .map(each -> each.getKey().replaceAll(".*\\.", "") + " " + Math.round(each.getValue()) + " s")
        .collect(Collectors.joining(", "));
    if (!slow.isEmpty()) {
      text.append("slow: ").append(slow).append('\n');
    }
    failures.forEach(failure -> text.append(failure).append('\n'));
    text.append("%d passed, %d failed, %d skipped".formatted(run - failed - skipped, failed, skipped));
    return missing.isEmpty() ? text.toString()
        : text.append(" (more tests run with: ").append(String.join(", ", missing)).append(')').toString();
  }
}
