package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmd.check.CheckCommand;
import io.swarmd.swarmd.dump.Dump;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.leave.CleanCommand;
import io.swarmd.swarmd.leave.LeaveCommand;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * docs/reference/swarmd.md describes each flag with the text of {@code --help}; {@code -Dmanual.write=true} updates the page.
 * The page decides in which of its tables a flag is listed.
 */
class ManualTest {

  private static final Path PAGE = Checkout.file("docs/reference/swarmd.md");
  /** Each command, by the heading above its flags. */
  private static final Map<String, Object> COMMANDS =
      Map.of("# swarmd", new Options(), "## swarmd leave", new LeaveCommand(), "## swarmd dump", new Dump(),
          "## swarmd check", new CheckCommand(), "## swarmd clean", new CleanCommand());
  private static final String ROW = "| `-";
  private static final Pattern LONG_NAME = Pattern.compile("--[a-z-]+");

  @Test
  void pageMatchesHelpForEveryFlag() throws IOException {
    List<String> page = Files.readAllLines(PAGE);
    List<String> regenerated = regenerated(page);
    if (Boolean.getBoolean("manual.write")) {
      Files.write(PAGE, regenerated);
    } else {
      assertThat(page).as("docs/reference/swarmd.md is not what 'swarmd --help' says; renew it, move new flags to where they "
          + "belong, and commit it: mvn -q test -pl swarmd -Dtest=ManualTest -Dmanual.write=true").isEqualTo(regenerated);
    }
  }

  /** The page with the current texts; new flags are added after the others of their command. */
  private static List<String> regenerated(List<String> page) {
    List<String> lines = new ArrayList<>();
    Map<String, String> missing = new LinkedHashMap<>();
    for (String line : page) {
      if (COMMANDS.containsKey(line)) {
        lines.addAll(table(missing));
        missing = rows(COMMANDS.get(line));
      }
      if (!line.startsWith(ROW)) {
        lines.add(line);
      } else if (missing.containsKey(name(line))) {
        lines.add(missing.remove(name(line)));
      }
    }
    lines.addAll(table(missing));
    return lines;
  }

  private static List<String> table(Map<String, String> rows) {
    List<String> lines = new ArrayList<>();
    if (!rows.isEmpty()) {
      lines.addAll(List.of("| Flag | What it does |", "|---|---|"));
      lines.addAll(rows.values());
      lines.add("");
    }
    return lines;
  }

  private static Map<String, String> rows(Object command) {
    Map<String, String> rows = new LinkedHashMap<>();
    FlagText.all(command).stream().map(ManualTest::row).forEach(row -> rows.put(name(row), row));
    return rows;
  }

  private static String row(FlagText flag) {
    return "| `" + flag.label().replace("|", "\\|") + "` | " + flag.does().replace("|", "\\|") + " |";
  }

  private static String name(String row) {
    return LONG_NAME.matcher(row).results().map(MatchResult::group).findFirst().orElseThrow();
  }
}
