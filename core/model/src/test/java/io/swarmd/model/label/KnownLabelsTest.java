package io.swarmd.model.label;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.label.Label.Target;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The list is complete, and the manual shows it. {@code -Dmanual.write=true} updates the tables of the page. */
class KnownLabelsTest {

  private static final Path PAGE = Checkout.file("docs/reference/labels.md");
  private static final Pattern COMMENT = Pattern.compile("^\\s*(/?\\*|//).*");
  private static final Pattern NAME = Pattern.compile("(?<![\\w./-])swarmd\\.(?!v1\\b)[a-z][a-z0-9.-]*[a-z0-9]");

  /** Names that look like labels: files, stored objects, driver options, prefixes and system properties. */
  private static final Set<String> NO_LABELS = Stream.of(("lock socket access audit drill migrations release service-history"
      + " scheduled-commands sticky-slot volume-home volume-backup pruned-images swarm-backups backup-policy image-backups"
      + " backup-operation stack conf fallback transport encryption task names address subnets attachable label scale root"
      + " network-keys.period backup.patience backup.retention disk.never-nearly-full history.off uploads.sweep-period")
      .split(" ")).map(name -> Label.PREFIX + name).collect(Collectors.toSet());

  @Test
  void theMainCodeSpellsEachLabelOnceAndNoOther() throws IOException {
    List<String> spelt = new ArrayList<>();
    for (String module : Checkout.modules()) {
      Path sources = Checkout.file(module).resolve("src/main/java");
      try (Stream<Path> files = Files.exists(sources) ? Files.walk(sources) : Stream.empty()) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.readAllLines(file).stream().filter(line -> line.contains("\"") && !COMMENT.matcher(line).matches())
              .flatMap(line -> NAME.matcher(line).results()).map(MatchResult::group).forEach(spelt::add);
        }
      }
    }
    spelt.removeAll(NO_LABELS);
    // A driver option has the name of an engine label.
    spelt.remove("swarmd.network");

    assertThat(spelt).as("add a new label to KnownLabels, and use its constant elsewhere")
        .containsExactlyInAnyOrderElementsOf(KnownLabels.all().stream().map(Label::name).toList());
  }

  @Test
  void thePageShowsTheList() throws IOException {
    String page = Files.readString(PAGE);
    String written = withTable(page, "| Label of a service | Values | What it does | A change | Team members |",
        label -> label.target() == Target.SERVICE && label.setting().isEmpty(), KnownLabelsTest::serviceCells);
    written = withTable(written, "| Setting | Values | For the container | A change | Team members |",
        label -> label.setting().isPresent(), KnownLabelsTest::serviceCells);
    written = withTable(written, "| Label | On | Values | What it does |",
        label -> label.target() != Target.SERVICE && label.isSetByUsers(),
        label -> List.of(word(label.target()), label.values(), label.help()));
    written = withTable(written, "| Label | On | What it says |", label -> !label.isSetByUsers(),
        label -> List.of(word(label.target()), label.help()));
    if (Boolean.getBoolean("manual.write")) {
      Files.writeString(PAGE, written);
    } else {
      assertThat(page).as("renew it: mvn -q test -pl :model -Dtest=KnownLabelsTest -Dmanual.write=true").isEqualTo(written);
    }
  }

  private static List<String> serviceCells(Label label) {
    return List.of(label.values(), label.help(),
        label.replacesTasks() ? "replaces tasks" : label.isVersioned() ? "new version" : "no version", word(label.members()));
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Replaces the rows below a header. */
  private static String withTable(String page, String header, Predicate<Label> shown, Function<Label, List<String>> cells) {
    assertThat(page).contains(header);
    int rows = page.indexOf("---|\n", page.indexOf(header)) + "---|\n".length();
    return page.substring(0, rows) + KnownLabels.all().stream().filter(shown).sorted(Comparator.comparing(Label::name))
        .map(label -> "| `" + label.name() + "` | " + String.join(" | ", cells.apply(label)) + " |\n")
        .collect(Collectors.joining()) + page.substring(rows).replaceFirst("^(\\|.*\n)*", "");
  }
}
