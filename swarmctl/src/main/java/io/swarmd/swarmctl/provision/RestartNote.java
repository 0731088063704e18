package io.swarmd.swarmctl.provision;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What an unfinished command has left on a machine, so that any client can continue it. Pure.
 *
 * @param subject one line that identifies the restart
 * @param services the task counts that must return, by service
 */
record RestartNote(String subject, Map<String, Long> services) {

  /** Each has its own file. */
  enum Kind {
    REBOOT, UPGRADE;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static RestartNote parse(List<String> lines) {
    return new RestartNote(lines.getFirst().strip(), lines.stream().skip(1).filter(line -> line.matches("\\d{1,18} .+"))
        .map(line -> line.split(" ", 2))
        .collect(Collectors.toMap(words -> words[1], words -> Long.valueOf(words[0]), Math::max)));
  }

  List<String> lines() {
    return Stream.concat(Stream.of(subject.replaceAll("\\R", " ")),
        services.entrySet().stream().map(service -> service.getValue() + " " + service.getKey())).toList();
  }
}
