package io.swarmd.compose.variables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Report;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvFileTest {

  private static Map<String, String> read(String text) {
    return EnvFile.read(text, "x.env", Map.of("OUTER", "o", "HOST", "shell")::get, Map.of("EARLIER", "e"), new Report());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', emptyValue = "", value = {
      "A=b                   | b",
      "A= b                  | b",
      "A =b                  | b",
      "export A=b            | b",
      "A: b                  | b",
      "A: b=c                | b=c",
      "A=b:c=d=              | b:c=d=",
      "A=                    | ~~",
      "A= # c                | # c",
      "A=b # c               | b",
      "A=b#c                 | b#c",
      "A=\"b # c\" # d       | b # c",
      "A='b \" c'            | b \" c",
      "A='it\\'s'            | it's",
      "A=\"say \\\"b\\\"\"   | say \"b\"",
      "A=b\\tc               | b\\tc",
      "A='b\\tc'             | b\\tc",
      "A=\"b\\\\c\"          | b\\c",
      "A=\"\\0123\"          | S",
      "A=\"\\x07 \\u12e4 \\ b\" | \\x07 \\u12e4 \\ b",
      "A=`b` $(c)            | `b` $(c)",
      // variables
      "A=$OUTER-${EARLIER}   | o-e",
      "A=\"$OUTER\"          | o",
      "A='$OUTER'            | $OUTER",
      "A=\"\\$OUTER $$OUTER\"| $OUTER $OUTER",
      "A=${NOT:-d}$NOT       | d"})
  void values(String line, String value) {
    assertThat(read(line)).containsEntry("A", value);
  }

  @Test
  void escapesOfDoubleQuotes() {
    assertThat(read("A=\"1\\a2\\b3\\f4\\n5\\r6\\t7\\v8\"")).containsEntry("A", "1\u00072\b3\f4\n5\r6\t7\u000B8");
  }

  @Test
  void quotedValuesMayHaveSeveralLines() {
    assertThat(read("A=\"b\n# c\nd\"\nB='e\nf'\nC=g")).containsEntry("A", "b\n# c\nd").containsEntry("B", "e\nf")
        .containsEntry("C", "g");
  }

  @Test
  void commentsAndEmptyLines() {
    assertThat(read("\n  # A=b\n\t\nB=c\n#")).isEqualTo(Map.of("EARLIER", "e", "B", "c"));
  }

  @Test
  void bareNameUsesCallersValue() {
    assertThat(read("OUTER\nNOT_SET\nA=b")).isEqualTo(Map.of("EARLIER", "e", "OUTER", "o", "A", "b"));
  }

  @Test
  void laterLinesSeeEarlierOnesButTheCallerWins() {
    assertThat(read("A=1\nB=$A$A\nEARLIER=new\nC=$EARLIER\nHOST=file\nD=$HOST"))
        .containsEntry("B", "11").containsEntry("C", "new").containsEntry("HOST", "file").containsEntry("D", "shell");
  }

  @Test
  void unusualNames() {
    assertThat(read("a.b=1\na-b=2\na[0]=3\nÄ_ü=4\nexports=5")).containsKeys("a.b", "a-b", "a[0]", "Ä_ü", "exports");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "A B=c  | x.env:3: the name 'A B' contains a space: write NAME=value, with one variable per line",
      "A%=c   | x.env:3: '%' cannot be in the name of a variable: write NAME=value",
      "=c     | x.env:3: there is no name in front of '=': write NAME=value",
      "A=\"b  | x.env:3: the quote \" is not closed",
      "A='b\\'| x.env:3: the quote ' is not closed",
      "A=${B  | x.env:3: ${ has no closing }; use $$ for a literal dollar sign",
      "A=${B:?no} | x.env:3: required variable B is missing a value: no"})
  void errorsNameTheLine(String line, String message) {
    assertThatThrownBy(() -> read("# one\nX=1\n" + line)).isInstanceOf(ComposeException.class).hasMessage(message);
  }

  @Test
  void rawFilesStayAsTheyAre() {
    assertThat(EnvFile.readRaw("# c\nA=\"b\" $C #d\n\n  B='e'\nOUTER\nNOT_SET\nC=", "x.env", Map.of("OUTER", "o")::get, Map.of()))
        .isEqualTo(Map.of("A", "\"b\" $C #d", "B", "'e'", "OUTER", "o", "C", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"A B=c", "=c", "A =c"})
  void rawFilesHaveOneNameALine(String line) {
    assertThatThrownBy(() -> EnvFile.readRaw("X=1\n" + line, "x.env", _ -> null, Map.of()))
        .hasMessage("x.env:2: '" + line.substring(0, line.indexOf('=')) + "' is not a valid variable name: write NAME=value");
  }
}
