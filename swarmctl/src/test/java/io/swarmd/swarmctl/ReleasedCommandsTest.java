package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.release.Release;
import io.swarmd.swarmctl.command.CommandPath;
import io.swarmd.swarmctl.command.Entry;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.testtools.Released;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All commands and flags of each release still exist, with all their names, so that scripts continue to work. */
class ReleasedCommandsTest {

  @ParameterizedTest
  @MethodSource(Released.EACH)
  void allCommandsAndFlagsExist(Release release) {
    // Until 0.4, durations whose errors did not name their flag had a kind of their own.
    assertThat(Released.lines(release, "commands")).map(line -> line.replace("LATE_SPAN", "SPAN"))
        .isSubsetOf(Set.copyOf(lines()));
  }

  /** bin/record-release calls this in the release's own sources. */
  static List<String> lines() {
    return lines("swarmctl", SwarmctlMain.catalogue(name -> null).top()).toList();
  }

  private static Stream<String> lines(String typed, CommandPath place) {
    List<Flag> flags = place.path().isEmpty() ? place.flags() : place.ownFlags();
    return Stream.of(Stream.of(typed), flags.stream().flatMap(flag -> lines(typed, flag)),
        place.entries().stream().flatMap(entry -> names(entry).flatMap(
            name -> lines(typed + " " + name, place.child(entry))))).flatMap(some -> some);
  }

  private static Stream<String> names(Entry entry) {
    return Stream.concat(Stream.of(entry.name()), entry.aliases().stream());
  }

  /** Returns a line per name, with the type of the value. */
  private static Stream<String> lines(String typed, Flag flag) {
    return Stream.of(flag.name(), flag.shorthand()).filter(name -> !name.isEmpty())
        .map(name -> typed + " " + name + " " + flag.kind());
  }
}
