package io.swarmd.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A page of the manual whose commands a test types on machines. It knows which {@code sh} blocks no test has asked for. */
final class ManualPage {

  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```$");

  private final String path;
  private final List<MatchResult> blocks;
  private final Set<String> used = new HashSet<>();

  ManualPage(String path) {
    this.path = path;
    try {
      this.blocks = BLOCK.matcher(Files.readString(Checkout.file(path))).results().toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** The first code block that contains the text. */
  String block(String text) {
    String block = blocks.stream().map(found -> found.group(2)).filter(content -> content.contains(text)).findFirst()
        .orElseThrow(() -> new AssertionError(path + " has no block with: " + text));
    used.add(block);
    return block;
  }

  /** The command of a block that also shows its output. */
  String command(String text) {
    return block("$ " + text).lines().findFirst().orElseThrow().substring("$ ".length());
  }

  void assertAllCommandsWereUsed() {
    assertThat(blocks.stream().filter(found -> found.group(1).matches("sh|console")).map(found -> found.group(2)))
        .as("the commands of %s", path).isSubsetOf(used);
  }
}
