package io.swarmd.swarmctl.provision;

import io.swarmd.model.address.IpAddress;
import java.util.List;
import java.util.stream.Stream;

/** The output of {@code swarmd check}, followed by "exit N" if it failed. Pure. */
record CheckResult(List<String> lines) {

  boolean hasFailed() {
    return lines.stream().anyMatch(line -> line.startsWith("exit "));
  }

  /** All but the passed checks, each with its fix. */
  List<String> findings() {
    return Stream.of(String.join("\n", lines).split("\n(?! )"))
        .filter(finding -> !finding.matches("(ok |exit |No other node|Error: \\d+ checks? failed).*|")).toList();
  }

  boolean cannotReach(IpAddress node) {
    return lines.stream().anyMatch(line -> line.contains("overlay traffic does not get to " + node + " "));
  }

  boolean lacksEngine() {
    return lines.stream().anyMatch(line -> line.matches("WARN +Engine .*"));
  }
}
