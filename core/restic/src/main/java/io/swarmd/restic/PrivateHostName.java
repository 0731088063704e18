package io.swarmd.restic;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds a command that runs a program under another host name, in a UTS namespace. The program keeps the command's pid. */
final class PrivateHostName {

  /** Minimal systems lack the program, and only root can write the file. */
  private static final String RENAME =
      "{ hostname \"$0\" || echo \"$0\" > /proc/sys/kernel/hostname; } 2> /dev/null && exec \"$@\"";

  private PrivateHostName() {}

  /** Empty if this process may not create the namespace, as in a container. Blocks. */
  static Optional<List<String>> launcher(String name) {
    try {
      return candidates(name, Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)).stream()
          .filter(launcher -> works(launcher, name)).findFirst();
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }

  /** Root gets no user namespace: there it could neither read nor restore the files of other users. */
  static List<List<String>> candidates(String name, boolean isRoot) {
    List<String> privileged = List.of("unshare", "--uts", "sh", "-c", RENAME, name);
    return isRoot ? List.of(privileged)
        : List.of(privileged, List.of("unshare", "--map-current-user", "--keep-caps", "--uts", "sh", "-c", RENAME, name));
  }

  static boolean works(List<String> launcher, String name) {
    List<String> command = new ArrayList<>(launcher);
    command.addAll(List.of("uname", "-n"));
    try (InputStream output = new ProcessBuilder(command).redirectErrorStream(true).start().getInputStream()) {
      return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip().equals(name);
    } catch (IOException missing) {
      return false;
    }
  }
}
