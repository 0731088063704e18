package io.swarmd.network.names;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;

import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Programs that resolve names in a task's namespace.
 *
 * @param resolvConf the file that they see as /etc/resolv.conf
 */
record Client(NetworkNamespace namespace, Path resolvConf) {

  /** Returns the output of {@code dig +short} in order. */
  List<String> dig(String... question) {
    List<String> command = new ArrayList<>(List.of("dig", "+short", "+tries=1", "+timeout=" + WAIT_TIMEOUT_SECONDS));
    command.addAll(List.of(question));
    return run(command).sorted();
  }

  /** Returns the full output of {@code dig}. */
  String digAll(String... question) {
    List<String> command = new ArrayList<>(List.of("dig", "+tries=1", "+timeout=" + WAIT_TIMEOUT_SECONDS));
    command.addAll(List.of(question));
    return run(command).output();
  }

  /** Returns the result of the C library's resolver. */
  Outcome getent(String... question) {
    List<String> command = new ArrayList<>(List.of("getent"));
    command.addAll(List.of(question));
    return run(command);
  }

  record Outcome(int code, String output) {
    List<String> sorted() {
      return output.lines().sorted().toList();
    }
  }

  private Outcome run(List<String> command) {
    List<String> all = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c",
        "mount --bind \"$0\" /etc/resolv.conf && exec nsenter --net=\"$@\"",
        resolvConf.toString(), namespace.path().toString()));
    all.addAll(command);
    Tools.need(command.getFirst());
    try {
      Process process = new ProcessBuilder(all).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes());
      return new Outcome(process.waitFor(), output);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stopped) {
      throw new IllegalStateException(stopped);
    }
  }
}
