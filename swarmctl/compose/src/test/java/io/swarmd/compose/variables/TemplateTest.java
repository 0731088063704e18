package io.swarmd.compose.variables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TemplateTest {

  private static final Map<String, String> VARIABLES = Map.of("SET", "s", "EMPTY", "", "_x1", "under");

  private static String fill(String text) throws Template.Failure {
    return Template.interpolate(text, VARIABLES::get, _ -> {});
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', emptyValue = "", value = {
      "$SET            | s",
      "a${SET}b$_x1    | asbunder",
      "$SET-x          | s-x",
      "$SETTER.        | .",
      "$$SET $$$SET    | $SET $s",
      "$ $1 $- 5$      | $ $1 $- 5$",
      "$(date) %{SET}  | $(date) %{SET}",
      "${SET}} {${SET}}| s} {s}",
      // with a default
      "${SET:-d}       | s",
      "${EMPTY:-d}     | d",
      "${EMPTY-d}.     | .",
      "${UNSET-d}      | d",
      "${UNSET:-}.     | .",
      "${UNSET:-a b}   | a b",
      "${UNSET:-:8080} | :8080",
      "${UNSET:-a:-b}  | a:-b",
      "${UNSET:-a?b+c} | a?b+c",
      "${UNSET-:?}     | :?",
      "${UNSET:-$$x}   | $x",
      // in place of a value
      "${SET+d}        | d",
      "${EMPTY+d}      | d",
      "${EMPTY:+d}.    | .",
      "${UNSET+d}.     | .",
      "${SET:+$SET!}   | s!",
      // required
      "${SET:?why}     | s",
      "${EMPTY?why}.   | .",
      // nested
      "${UNSET:-${EMPTY:-${SET}}}x | sx",
      "${UNSET:-${UNSET:-a}b}c     | abc",
      // literal braces
      "${UNSET:-{}}                | {}",
      "${UNSET:-{\"a\":{\"b\":1}}} | {\"a\":{\"b\":1}}",
      "${UNSET:-a{b}               | a{b"})
  void interpolatesVariables(String text, String filled) throws Template.Failure {
    assertThat(fill(text)).isEqualTo(filled);
  }

  @Test
  void defaultsMayHaveSeveralLines() throws Template.Failure {
    assertThat(fill("${UNSET:-a\nb}")).isEqualTo("a\nb");
  }

  @ParameterizedTest
  @ValueSource(strings = {"${}", "${ SET}", "${SET }", "${1}", "${SET:x}", "${SET:}", "${SET:=x}", "${SET=x}", "${-x}", "${é}"})
  void reportsInvalidVariable(String text) {
    assertThatThrownBy(() -> fill("a " + text)).isInstanceOf(Template.Failure.class)
        .hasMessage(text + " in \"a " + text
            + "\" is not a valid variable: write ${NAME} or ${NAME:-default}, and $$ for a dollar sign");
  }

  @Test
  void aBraceIsMissing() {
    assertThatThrownBy(() -> fill("a ${SET")).hasMessage("${ has no closing }; use $$ for a literal dollar sign");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "${UNSET:?}         | required variable UNSET is missing a value",
      "${EMPTY:?not $SET} | required variable EMPTY is missing a value: not s",
      "${UNSET?a-b}       | required variable UNSET is missing a value: a-b"})
  void requiredVariablesReportTheirMessage(String text, String message) {
    assertThatThrownBy(() -> fill(text)).hasMessage(message);
  }

  @Test
  void onlyVariablesWithoutDefaultAreReportedAsNotSet() throws Template.Failure {
    List<String> unset = new ArrayList<>();
    Template.interpolate("$A ${B} ${C:-c} ${D-$E} ${F+x} $SET", VARIABLES::get, unset::add);
    assertThat(unset).containsExactly("A", "B", "E");
  }
}
