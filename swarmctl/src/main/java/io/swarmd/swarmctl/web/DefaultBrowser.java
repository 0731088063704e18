package io.swarmd.swarmctl.web;

import io.swarmd.swarmctl.command.Invocation;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Opens a secret link in the user's browser, if there is one. */
final class DefaultBrowser {

  private DefaultBrowser() {}

  /** Other users can read command lines, so the browser gets a private file that redirects to the link. */
  static void open(Invocation in, String link) {
    program(in).ifPresent(program -> {
      try {
        Path file = Files.createTempFile("swarmctl-web", ".html");
        file.toFile().deleteOnExit();
        Files.writeString(file, "<!doctype html><meta http-equiv=\"refresh\" content=\"0;url=" + link + "\">\n");
        new ProcessBuilder(program, file.toString()).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
      } catch (IOException missing) {
        in.err().println("Cannot start a browser with " + program + ": open the link yourself.");
      }
    });
  }

  private static Optional<String> program(Invocation in) {
    String system = System.getProperty("os.name");
    return in.variable("BROWSER").filter(name -> !name.isEmpty()).or(() -> system.startsWith("Windows") ? Optional.of("explorer")
        : system.startsWith("Mac") ? Optional.of("open")
        : in.variable("DISPLAY").or(() -> in.variable("WAYLAND_DISPLAY")).map(_ -> "xdg-open"));
  }
}
