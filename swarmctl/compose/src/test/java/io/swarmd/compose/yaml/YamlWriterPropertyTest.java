package io.swarmd.compose.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Report;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;

/** Written YAML round-trips. */
class YamlWriterPropertyTest {

  private static final Place PLACE = new Place("x", 1);

  private static Object writtenAndRead(String text) {
    SequencedMap<String, Value> inner = new LinkedHashMap<>();
    inner.put(text, Value.text(text, PLACE));
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    fields.put("list", new Items(List.of(Value.text(text, PLACE), new Fields(inner, PLACE)), PLACE));
    String yaml = YamlWriter.write(new Fields(fields, PLACE));
    return Value.plain(YamlReader.read(yaml, "x", Attribute.root(new Report())).getFirst());
  }

  private static Object expected(String text) {
    String escaped = text.replace("$", "$$");
    return Map.of("list", List.of(escaped, Map.of(text, escaped)));
  }

  @Property(tries = 2000)
  void anyText(@ForAll @StringLength(max = 12) String text) {
    String possible = text.codePoints().filter(c -> c < 0xD800 || c > 0xDFFF && c != 0xFFFE && c != 0xFFFF)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append).toString();
    assertThat(writtenAndRead(possible)).isEqualTo(expected(possible));
  }

  /** YAML indicator characters, and strings that other parsers read as other types. */
  @Property(tries = 3000)
  void yamlLikeStringsRoundTrip(@ForAll @Size(min = 1, max = 5) List<Part> parts) {
    String text = String.join("", parts.stream().map(part -> part.text).toList());
    assertThat(writtenAndRead(text)).isEqualTo(expected(text));
  }

  enum Part {
    BLANK(" "), LINE("\n"), TAB("\t"), DASH("-"), QUESTION("?"), COLON(":"), HASH("#"), QUOTE("'"), QUOTES("\""), BRACE("{"),
    BRACKET("]"), COMMA(","), STAR("*"), AND("&"), BANG("!"), PIPE("|"), GREATER(">"), PERCENT("%"), AT("@"), TICK("`"),
    BACKSLASH("\\"),
    LETTER("a"), YES("yes"), TRUE("true"), NULL("null"), TILDE("~"), ZERO("0"), ONE("1"), DOT("."), E("e"), X("x"), MERGE("<<"),
    DATE("2024-01-02"), DOCUMENT("---"), END("..."), EQUALS("="), UNDERSCORE("_"), NEXT_LINE("\u0085"), FIXED_BLANK("\u00A0");

    private final String text;

    Part(String text) {
      this.text = text;
    }
  }
}
