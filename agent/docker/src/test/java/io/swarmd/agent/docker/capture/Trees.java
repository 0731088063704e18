package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/** Changes and compares directories with programs that know nothing of swarmd. */
final class Trees {

  private Trees() {}

  static String shell(Path directory, String script) throws IOException {
    Process shell = new ProcessBuilder("bash", "-ec", script).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(shell.getInputStream().readAllBytes(), ISO_8859_1);
    assertThat(shell.onExit().join().exitValue()).as("%s: %s", script, output).isZero();
    return output;
  }

  /** GNU tar's view of a tree: names, types, owners, modes, times, links, extended attributes and contents. */
  static String digest(Path directory) throws IOException {
    return shell(directory, "tar -c --sort=name --format=posix --pax-option=exthdr.name=x,delete=atime,delete=ctime "
        + "--numeric-owner --xattrs --xattrs-include='*' . | sha256sum; find . -printf '%p %y %m %n %T@\\n' | sort");
  }
}
