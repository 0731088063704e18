package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.problem.ComposeException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/** With any value at any position, a file either parses or each error has a position. */
@Tag("longer")
class AnyFilePropertyTest {

  private static final List<String> VALUES = List.of("", "null", "''", "text", "5", "-1", "1.5", "true", "yes", "2024-01-02",
      "[]", "{}",
      "[text]", "[5]", "[null]", "[[a]]", "{a: b}", "{a: }", "{a: {b: c}}", "[{a: b}]", "[a=b]", "a=b", "'a:b:c:d:e'", "[':']",
      "/", "~",
      "!reset", "!reset []", "!override [a]", "!override {a: b}", "!override", "[!reset a]", "[!override a]", "{a: !reset }",
      "'${X:?no}'", "$X", "'${'", "service:web", "container:x", "&a [b]", "9999999999999999999999", "'\\0'", "all", "[all]",
      "0", "=");

  private final List<String> samples = new ArrayList<>();

  AnyFilePropertyTest() throws IOException {
    for (Sample sample : Sample.all()) {
      samples.add(Files.readString(sample.directory().resolve("expected")));
    }
  }

  @Property(tries = 1500)
  void oneOrTwoValuesAreOthers(@ForAll @IntRange(max = 1000) int sample, @ForAll @IntRange(max = 10_000) int line,
      @ForAll @IntRange(max = 1000) int value, @ForAll @IntRange(max = 10_000) int otherLine,
      @ForAll @IntRange(max = 1000) int otherValue,
      @ForAll boolean asOverride) {
    String original = samples.get(sample % samples.size());
    String changed = changed(original, line, VALUES.get(value % VALUES.size()));
    String twice = changed(changed, otherLine, VALUES.get(otherValue % VALUES.size()));
    UserFiles files = asOverride ? UserFiles.with(original).file("compose.override.yaml", twice) : UserFiles.with(twice);
    try {
      assertThat(files.read().toYaml()).isNotEmpty();
    } catch (ComposeException failure) {
      assertThat(failure.problems()).isNotEmpty().allSatisfy(problem -> {
        assertThat(problem.place().file()).isNotEmpty();
        assertThat(problem.text()).isNotEmpty();
      });
    }
  }

  /** Replaces a line's value and everything nested in it. */
  private static String changed(String yaml, int line, String value) {
    List<String> lines = new ArrayList<>(yaml.lines().toList());
    int at = line % lines.size();
    String old = lines.get(at);
    int indent = old.length() - old.stripLeading().length();
    while (at + 1 < lines.size() && lines.get(at + 1).startsWith(" ".repeat(indent + 1))) {
      lines.remove(at + 1);
    }
    int colon = old.indexOf(": ") >= 0 ? old.indexOf(": ") + 1 : old.endsWith(":") ? old.length() : old.indexOf("- ") + 1;
    lines.set(at, old.substring(0, colon) + " " + value);
    return String.join("\n", lines);
  }
}
