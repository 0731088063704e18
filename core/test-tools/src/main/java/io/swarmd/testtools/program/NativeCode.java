package io.swarmd.testtools.program;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Extracts the native code from a program's libraries, so that the program need not do so at each start. */
final class NativeCode {

  /** The paths that RocksDB, JNA, Conscrypt and zstd-jni use. */
  private static final Map<String, Pattern> PATHS_BY_ARCHITECTURE = Map.of(
      "amd64", Pattern.compile(".*linux(64|-x86[-_]64|/amd64)[./].*so"),
      "aarch64", Pattern.compile(".*linux[-/]aarch_?64[./].*so"));

  private NativeCode() {}

  /**
   * Extracts the code for this machine's architecture. For unknown ones it does nothing, and the program extracts the code
   * itself.
   */
  static void unpack(Path libraries) throws IOException {
    Pattern here = PATHS_BY_ARCHITECTURE.get(System.getProperty("os.arch"));
    if (here == null || !System.getProperty("os.name").equals("Linux")) {
      return;
    }
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(libraries, "*.jar")) {
      for (Path library : jars) {
        try (ZipFile jar = new ZipFile(library.toFile())) {
          List<? extends ZipEntry> files = jar.stream().filter(entry -> here.matcher(entry.getName()).matches()).toList();
          for (ZipEntry file : files) {
            write(jar, file, libraries.resolve(Path.of(file.getName()).getFileName()));
          }
        }
      }
    }
  }

  /** Replaces the file, so that running programs keep the old one. */
  private static void write(ZipFile jar, ZipEntry file, Path to) throws IOException {
    Path fresh = to.resolveSibling(to.getFileName() + ".new");
    try (InputStream content = jar.getInputStream(file)) {
      Files.copy(content, fresh, StandardCopyOption.REPLACE_EXISTING);
    }
    Files.move(fresh, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
