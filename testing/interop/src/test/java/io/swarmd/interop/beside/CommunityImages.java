package io.swarmd.interop.beside;

import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Images with the names of published programs for swarms. They contain programs that make the same calls. */
final class CommunityImages {

  private static final String CONTAINER = "programs";

  private CommunityImages() {}

  /** A file or directory in the directory {@code community}. */
  static Path file(String name) {
    try {
      return Path.of(CommunityImages.class.getResource("/community/" + name).toURI());
    } catch (URISyntaxException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Imports all images, and the files their programs need, into an Engine. */
  static void importInto(Engine engine) {
    PythonImage.importInto(engine);
    EngineImage.importInto(engine);
    engine.docker("create", "--name", CONTAINER, PythonImage.NAME, "true").orFail();
    try {
      engine.docker(archive(), "cp", "-", CONTAINER + ":/").orFail();
      Files.readAllLines(file("programs/images")).stream().filter(line -> !line.startsWith("#"))
          .map(line -> (line + " 0").split(" ")).forEach(image -> commit(engine, image[0], image[1], image[2]));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    engine.docker("rm", CONTAINER).orFail();
  }

  private static void commit(Engine engine, String name, String program, String ports) {
    engine.docker("commit", "--change", "ENTRYPOINT [\"python3\", \"/" + program + ".py\"]", "--change", "CMD []",
        "--change", "ENV PATH=/usr/bin:/ PORTS=" + ports, CONTAINER, name).orFail();
  }

  /** An archive with the programs, all of them executable. */
  private static byte[] archive() throws IOException {
    return new ProcessBuilder("tar", "--mode=755", "-c", "-C", file("engine.py").getParent().toString(), "engine.py", "-C",
        file("programs").toString(), ".").start().getInputStream().readAllBytes();
  }
}
