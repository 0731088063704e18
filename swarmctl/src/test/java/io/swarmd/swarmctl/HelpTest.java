package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmctl.command.CommandPath;
import io.swarmd.swarmctl.command.Example;
import io.swarmd.swarmctl.command.Parser;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Help texts and suggestions for typing errors. */
class HelpTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @Test
  void overviewShowsGroupsFirstStepsAndExitCodes() {
    assertThat(line.shows("--help")).startsWith("Control a swarm cluster\n\nUsage:\n  swarmctl <command>\n")
        .contains("First steps:\n", "\n  swarmctl node ls\n", "Workloads:\n  service   ", "\n  255   ")
        .doesNotContain("__")
        .isEqualTo(line.shows()).isEqualTo(line.shows("help"));
  }

  @Test
  void commandHelpShowsFlagsAndDefaults() {
    assertThat(line.shows("node", "ls", "-h")).startsWith("List nodes\n\nUsage:\n  swarmctl node ls [flags]\n")
        .contains("\n  -q, --quiet ", "      --format string ", "(default table)", "(default /var/run/swarmd.sock)")
        .isEqualTo(line.shows("help", "node", "ls"));
  }

  /** Each example can be parsed, and uses the command it belongs to. */
  @Test
  void allExamplesAreValid() {
    CommandPath top = SwarmctlMain.catalogue(variable -> null).top();
    List<CommandPath> commands = top.commands();

    assertThat(commands.stream().filter(place -> place.examples().isEmpty()).map(CommandPath::fullName))
        .as("commands without a worked example in examples.txt").isEmpty();
    assertThat(commands.stream().flatMap(place -> place.examples().stream().map(Example::line)
        .filter(line -> !readFor(place, line)))).as("examples of another command").isEmpty();
  }

  private static boolean readFor(CommandPath place, String line) {
    String typed = line.substring(line.indexOf("swarmctl ") + "swarmctl ".length()).replaceAll("[|)].*", "");
    Matcher words = Pattern.compile("'([^']*)'|([^ ]+)").matcher(typed);
    List<String> parts = words.results().map(word -> word.group().replace("'", "")).toList();
    Parser.Line read = Parser.locate(place.catalogue().top(), parts);
    Parser.check(read);
    return read.place().path().equals(place.path());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "nodes | unknown command \"nodes\" for \"swarmctl\" | Did you mean 'swarmctl node'?",
      "sevrice ls | unknown command \"sevrice\" for \"swarmctl\" | Did you mean 'swarmctl service'?",
      "service create --replica 2 | unknown flag: --replica | Did you mean --replicas?",
      "service create --evn A=1 | unknown flag: --evn | Did you mean --env?",
      "service create -name web | unknown shorthand flag: 'a' in -ame | Did you mean --name?",
      "node ls --color | unknown flag: --color | Usage:"})
  void typingErrorGetsASuggestion(String typed, String fault, String next) {
    assertThat(line.fails(fault, typed.split(" "))).startsWith(next + "\n").contains("Usage:\n  swarmctl");
  }

  @Test
  void flagsCanBeAnywhereAndCombined() {
    assertThat(line.shows("-n", "-s=/one", "node", "ls", "-q")).isEmpty();
    assertThat(line.connectedTo).isEqualTo("/one");
    line.shows("node", "-nqs/two", "ls");
    assertThat(line.connectedTo).isEqualTo("/two");
    line.fails("node --help not found", "node", "inspect", "--", "--help");
  }
}
