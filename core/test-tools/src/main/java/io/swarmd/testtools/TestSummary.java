package io.swarmd.testtools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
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

  /** Of a condition it stands alone; of a running test it follows the exception's name and precedes its stack. */
  private static final Pattern REASON = Pattern.compile("(?:\\S+: )?" + NEEDS + "(.+)");

  /** A class of the quick run that takes longer is named, so that the run stays quick. */
  private static final double SLOW_SECONDS = 5;

  private int run;
  private int failed;
  private int skipped;
  private final TreeSet<String> missing = new TreeSet<>();
  private final TreeMap<String, Double> quickSeconds = new TreeMap<>();

  private TestSummary() {}

  /** Takes the folder of the modules, and optionally since when reports count: older ones are of other runs. */
  public static void main(String[] arguments) throws Exception {
    System.out.println(of(Path.of(arguments[0]), arguments.length > 1 ? Instant.parse(arguments[1]) : Instant.MIN));
  }

  static String of(Path modules, Instant since) throws IOException, ParserConfigurationException, SAXException {
    TestSummary summary = new TestSummary();
    DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    try (Stream<Path> folders = Files.walk(modules, 3)) {
      for (Path folder : folders.map(module -> module.resolve("target/surefire-reports")).filter(Files::isDirectory)
          .sorted().toList()) {
        try (Stream<Path> files = Files.list(folder)) {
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
      if (!elements(test, "failure").isEmpty() || !elements(test, "error").isEmpty()) {
        failed++;
      }
      for (Element skip : elements(test, "skipped")) {
        skipped++;
        Matcher reason = REASON.matcher(skip.getAttribute("message") + skip.getTextContent());
        if (reason.lookingAt()) {
          missing.addAll(List.of(reason.group(1).split(", ")));
        }
      }
      if (quick && test.hasAttribute("time")) {
        quickSeconds.merge(report.getAttribute("name"), Double.parseDouble(test.getAttribute("time")), Double::sum);
      }
    }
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
    text.append("%d passed, %d failed, %d skipped".formatted(run - failed - skipped, failed, skipped));
    return missing.isEmpty() ? text.toString()
        : text.append(" (more tests run with: ").append(String.join(", ", missing)).append(')').toString();
  }
}
