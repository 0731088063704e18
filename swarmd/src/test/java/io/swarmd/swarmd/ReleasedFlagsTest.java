package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.release.Release;
import io.swarmd.swarmd.dump.Dump;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.leave.LeaveCommand;
import io.swarmd.testtools.Released;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Service files stay in place across upgrades: every flag of a release still exists and takes a value if it did then. */
class ReleasedFlagsTest {

  @ParameterizedTest
  @MethodSource(Released.EACH)
  void everyFlagIsThere(Release release) {
    assertThat(Released.lines(release, "flags")).isSubsetOf(lines());
  }

  /** bin/record-release calls this in the release's own sources. */
  static List<String> lines() {
    return Stream.of(lines("swarmd", new Options()), lines("swarmd dump", new Dump()),
        lines("swarmd leave", new LeaveCommand())).flatMap(some -> some).toList();
  }

  private static Stream<String> lines(String typed, Object command) {
    return new CommandLine(command).getCommandSpec().options().stream().flatMap(option -> Arrays.stream(option.names())
        .map(name -> typed + " " + name + (option.arity().max() > 0 ? "=VALUE" : "")));
  }
}
