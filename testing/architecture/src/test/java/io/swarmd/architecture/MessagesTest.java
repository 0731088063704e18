package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every log, task and node message is listed in docs/reference/messages.md. */
class MessagesTest {

  private static final Path ROOT = Checkout.ROOT;
  /** Benchmarks, test libraries, and the CLI, whose errors are self-explanatory. */
  private static final Set<String> EXCLUDED_MODULES =
      Set.of("testing/bench", "swarmd/embed", "swarmd/junit", "swarmd/simulation", "swarmctl", "core/test-tools");
  /** An argument before the text, which may call something itself. */
  private static final String ARGUMENT = "(?:[^,()]|\\([^()]*\\))*, ";

  private static final Pattern LOG = Pattern.compile("log\\.(?:warn|error)\\(");
  private static final Pattern FAILURE = Pattern.compile(
      "new (?:TemporaryFailure|IllegalArgumentException|IllegalStateException)\\(|new CannotGive\\(" + ARGUMENT);
  private static final Pattern STATUS = Pattern.compile("(?:setMessage|setErr|onNodes)\\(|moved\\([^\"\n]*, "
      + "|notReady\\(" + ARGUMENT + "|onNode\\(task, host, |(?:completed|failed)\\(service, UpdateState\\.[A-Z_]+, "
      + "|String (?:MESSAGE|ERROR) = ");

  @Test
  void everyMessageIsExplained() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/reference/messages.md"));
    Stream<String> said = Stream.of(
        modules().stream().flatMap(module -> in(module, LOG)),
        Stream.of("agent", "agent/docker", "scheduler/allocator/src/main/java/io/swarmd/allocator/rule")
            .flatMap(place -> in(place, FAILURE)),
        Stream.of("agent", "scheduler", "scheduler/orchestrator", "scheduler/allocator", "dispatcher", "swarmd/control-api",
            "swarmd/routes", "swarmd/backups", "swarmd/alerts", "swarmd/history", "swarmd/stacks")
            .flatMap(module -> in(module, STATUS))).flatMap(texts -> texts);
    assertThat(said.filter(text -> !page.contains("`" + text + "`")).distinct().sorted())
        .as("add these to docs/reference/messages.md, each with its cause and what to do").isEmpty();
  }

  private static List<String> modules() {
    return Checkout.modules().stream()
        .filter(module -> !EXCLUDED_MODULES.contains(module) && Files.exists(ROOT.resolve(module).resolve("src/main/java")))
        .toList();
  }

  private static Stream<String> in(String place, Pattern call) {
    return SourceMessages.in(ROOT.resolve(place.contains("/src/") ? place : place + "/src/main/java"), call).stream();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "log.warn(\"node {} is {}\", id, state); | node ... is ...",
      "log.warn(\"no\" + \" answer of \" + name(\"x\") + \": {}\", why); | no answer of ...: ...",
      "log.warn(\"a \\\"b\\\" (c, d)\"); | a \"b\" (c, d)",
      "log.warn(text); | ~~"})
  void textsAreReadFromTheSource(String source, String text) {
    assertThat(SourceMessages.in(source, LOG)).isEqualTo(text.isEmpty() ? List.of() : List.of(text));
  }
}
