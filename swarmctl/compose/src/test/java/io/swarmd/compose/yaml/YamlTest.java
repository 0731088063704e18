package io.swarmd.compose.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.UserFiles;
import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Report;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class YamlTest {

  private static final Place PLACE = new Place("x", 1);

  private static Value read(String yaml) {
    return YamlReader.read(yaml, "x", Attribute.root(new Report())).getFirst();
  }

  private static String written(Object text) {
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    fields.put("a", new Scalar(text, PLACE));
    return YamlWriter.write(new Fields(fields, PLACE));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "plain text   | plain text",
      "http://a:80  | http://a:80",
      "a#b          | a#b",
      "-x           | -x",
      "yes          | \"yes\"",
      "1.10         | \"1.10\"",
      "22:22        | \"22:22\"",
      "a: b         | 'a: b'",
      "[a]          | '[a]'",
      "it's         | it's",
      "'it'         | '''it'''"})
  void quotesOnlyWhereTheyAreNeeded(String text, String yaml) {
    assertThat(written(text)).isEqualTo("a: " + yaml + "\n");
  }

  @Test
  void positionsAreThoseOfKeys() {
    Fields file = (Fields) read("# one\na:\n  - x\n  - b:\n      c: d\ne: &e\n  f: g\nh: *e\n");
    assertThat(file.get("a").place().line()).isEqualTo(2);
    Items list = (Items) file.get("a");
    assertThat(list.items()).extracting(item -> item.place().line()).containsExactly(3, 4);
    assertThat(((Fields) ((Fields) list.items().getLast()).get("b")).get("c").place().line()).isEqualTo(5);
    assertThat(file.get("h").place().line()).isEqualTo(8);
    assertThat(((Fields) file.get("h")).get("f").place().line()).isEqualTo(7);
  }

  @Test
  void mergedMaps() {
    assertThat(Value.plain(read("a: &a {x: 1, y: 1}\nb: {<<: *a, y: 2}\nc: {y: 3, <<: [*a, {z: 4, x: 5}]}"))).isEqualTo(Map.of(
        "a", Map.of("x", 1L, "y", 1L), "b", Map.of("x", 1L, "y", 2L), "c", Map.of("x", 1L, "y", 3L, "z", 4L)));
  }

  private static String error(String yaml) {
    return UserFiles.with(yaml).error();
  }

  @Test
  void invalidYaml() {
    assertThat(error("services:\n\ta: x")).isEqualTo("compose.yaml:2: this line is indented with a tab: use spaces");
    assertThat(error("services:\n  a:\n    image: x\n   ports: []")).startsWith("compose.yaml:4: invalid YAML: ");
    assertThat(error("services:\n  a:\n    command: echo a: b"))
        .isEqualTo("compose.yaml:3: this line is indented incorrectly, or has a value containing \": \" that needs quotes");
    assertThat(error("services: {a: {image: 'x}}")).startsWith("compose.yaml:1: invalid YAML: while scanning a quoted scalar");
    assertThat(error("```yaml\nservices: {}\n```"))
        .isEqualTo("compose.yaml:1: this line is Markdown, as pasted from a web page: remove it");
    assertThat(error("a: *b")).startsWith("compose.yaml:1: invalid YAML: found undefined alias b");
  }

  @Test
  void invalidMerges() {
    assertThat(error("services:\n  a: {<<: x, image: x}"))
        .isEqualTo("compose.yaml:2: services.a << takes aliases of maps, as <<: *defaults");
    assertThat(error("x-a: &a {}\nservices:\n  a:\n    <<: *a\n    <<: *a"))
        .isEqualTo("compose.yaml:5: services.a << appears twice: write one list, as <<: [*a, *b]");
  }

  @Test
  void unboundedAliases() {
    assertThat(error("x-a: &a [*a]")).isEqualTo("compose.yaml:1: this holds an alias of itself");
    List<String> lines = new ArrayList<>(List.of("x-0: &a0 [x, x, x, x, x, x, x, x, x, x]"));
    for (int i = 1; i < 9; i++) {
      lines.add("x-" + i + ": &a" + i + " [" + String.join(", ", java.util.Collections.nCopies(10, "*a" + (i - 1))) + "]");
    }
    assertThat(error(String.join("\n", lines))).endsWith("the aliases in this file expand to more than 500000 values");
  }

  @Test
  void unknownTagsAreIgnoredWithAWarning() {
    UserFiles files = UserFiles.withService("hostname: !rest b\nuser: !!str 5");
    assertThat(files.service().container().hostname()).contains("b");
    assertThat(files.service().container().user()).contains("5");
    assertThat(files.warnings())
        .containsExactly("compose.yaml:4: services.a.hostname the tag !rest is ignored: Compose knows !reset and !override");
  }
}
