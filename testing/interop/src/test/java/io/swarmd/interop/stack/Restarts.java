package io.swarmd.interop.stack;

import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Restarts daemons and waits until managers accept them. Before that, managers list the nodes in their old state. */
public final class Restarts {

  private Restarts() {}

  public static void start(List<Swarmd> ended) {
    Map<Swarmd, Long> before = ended.stream().collect(Collectors.toMap(node -> node, Restarts::admissionCount));
    ended.forEach(Swarmd::start);
    await("all are let in").atMost(Swarm.PATIENCE)
        .until(() -> ended.stream().allMatch(node -> admissionCount(node) > before.get(node)));
  }

  private static long admissionCount(Swarmd node) {
    try {
      return Files.readString(node.log()).lines().filter(line -> line.contains("node is ready")).count();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
