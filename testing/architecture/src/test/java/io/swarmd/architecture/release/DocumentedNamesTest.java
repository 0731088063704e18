package io.swarmd.architecture.release;

import static io.swarmd.architecture.release.DocumentedNames.find;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.label.Label;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A name of the previous release's manual stays, or the changelog says that it is removed. That the product has the documented
 * commands and flags is checked by each program's {@code ManualTest}, and its endpoints by {@code EndpointsTest}.
 */
class DocumentedNamesTest {

  private static final DocumentedNames TODAY = new DocumentedNames(Checkout.ROOT);
  private static final String UNRELEASED = "## " + Release.CURRENT + " - unreleased\n";

  @Test
  void theChangelogNamesEverythingThatIsRemoved() throws IOException {
    assertThat(unannounced(Released.lines(Release.PREVIOUS, "names"), TODAY.all(),
        Files.readString(Checkout.file("CHANGELOG.md"))))
        .as("restore these, or name them with their upgrade step in the section '### Removed' of %s", Release.CURRENT).isEmpty();
  }

  @Test
  void everyDocumentedLabelIsKnown() throws IOException {
    assertThat(TODAY.labels()).isNotEmpty().isSubsetOf(KnownLabels.all().stream().map(Label::name).toList());
  }

  @Test
  void everyDocumentedMetricIsExported() throws IOException {
    Set<String> exported = new HashSet<>();
    for (String module : Checkout.modules().stream().filter(module -> !module.startsWith("testing/")).toList()) {
      for (Path source : mainSources(module)) {
        find("\"((?:swarm|container)_\\w+)\"", Files.readString(source)).forEach(exported::add);
      }
    }
    assertThat(TODAY.metrics()).isNotEmpty().filteredOn(metric -> !exported.contains(metric)).isEmpty();
  }

  @Test
  void onlyTheRemovalsOfTheUnreleasedVersionCount() {
    List<String> earlier = List.of("GET /nodes/{id}", "io.swarmd.embed.Swarm close(): void", "swarm_node_info", "swarmctl node",
        "swarmctl node ls", "swarmctl node ls --quiet", "swarmctl watch --kind", "swarmd.home");
    String removals = "### Removed\n\n`GET /nodes/{id}`, `Swarm.close`, `swarm_node_info`, `swarmctl node`, `--kind`, "
        + "`swarmd.home`\n";
    String[] all = {"GET /nodes/{id}", "io.swarmd.embed.Swarm close(): void", "swarm_node_info", "swarmctl node",
        "swarmctl watch --kind", "swarmd.home"};

    assertThat(unannounced(earlier, Set.copyOf(earlier), UNRELEASED)).isEmpty();
    assertThat(unannounced(earlier, Set.of(), UNRELEASED + removals)).isEmpty();
    assertThat(unannounced(earlier, Set.of(), UNRELEASED + "## 0.1 - 2026\n" + removals)).containsExactly(all);
    assertThat(unannounced(earlier, Set.of(), UNRELEASED + removals.replace("Removed", "Changed"))).containsExactly(all);
    assertThat(unannounced(earlier, Set.of(), UNRELEASED + removals.replace("--kind", "--kinds")))
        .containsExactly("swarmctl watch --kind");
  }

  /** A command or class that is removed stands for its flags and members. */
  private static List<String> unannounced(List<String> earlier, Set<String> today, String changelog) {
    List<String> removed = earlier.stream().filter(name -> !today.contains(name)).toList();
    List<String> announced = find("(?ms)^" + UNRELEASED + "(.*?)(?=^## |\\z)", changelog)
        .flatMap(version -> find("(?ms)^### Removed\n(.*?)(?=^### |\\z)", version))
        .flatMap(section -> find("`([^`]+)`", section)).toList();
    return removed.stream().filter(name -> removed.stream().noneMatch(owner -> name.startsWith(owner + " ")))
        .filter(name -> announced.stream().noneMatch(mentionOf(name).asPredicate())).toList();
  }

  /** A flag, member or class may be named without its command, class or package. */
  private static Pattern mentionOf(String name) {
    String word = name;
    if (name.startsWith("io.swarmd.")) {
      word = name.replaceFirst("[(:].*", "").replaceFirst(".*[ .$]", "");
    } else if (name.contains(" -")) {
      word = name.substring(name.lastIndexOf(' ') + 1);
    }
    return Pattern.compile("(?<![\\w-])" + Pattern.quote(word) + "(?![\\w./-])");
  }

  private static List<Path> mainSources(String module) throws IOException {
    Path sources = Checkout.file(module + "/src/main/java");
    if (!Files.isDirectory(sources)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(sources)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }
}
