package io.swarmd.restic;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The version of the installed restic. */
record ResticVersion(int major, int minor) {

  /** Earlier ones cannot open the repositories that later ones create. */
  private static final int MIN_MINOR = 14;
  private static final int SPARSE_MINOR = 15;
  private static final Pattern OUTPUT = Pattern.compile("restic (\\d{1,4})\\.(\\d{1,4})");
  /** By the time of the program, which may be upgraded while swarmd runs. */
  private static final Map<FileTime, ResticVersion> KNOWN = new ConcurrentHashMap<>();

  static Optional<Path> program() {
    return Stream.of(Objects.requireNonNullElse(System.getenv("PATH"), "").split(File.pathSeparator))
        .map(directory -> Path.of(directory, "restic")).filter(Files::isExecutable).findFirst();
  }

  /** @throws IOException if restic is missing or too old */
  static ResticVersion require() throws IOException {
    Path program = program().orElseThrow(() -> new IOException(Restic.MISSING));
    FileTime changed = Files.getLastModifiedTime(program);
    if (!KNOWN.containsKey(changed)) {
      Process process = new ProcessBuilder(program.toString(), "version").redirectErrorStream(true).start();
      try (InputStream output = process.getInputStream()) {
        KNOWN.put(changed, parse(new String(output.readAllBytes(), StandardCharsets.UTF_8)));
      }
    }
    return KNOWN.get(changed);
  }

  static ResticVersion parse(String output) throws IOException {
    Matcher found = OUTPUT.matcher(output);
    if (!found.find()) {
      throw new IOException("\"restic version\" prints no version");
    }
    ResticVersion version = new ResticVersion(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2)));
    if (version.major == 0 && version.minor < MIN_MINOR) {
      throw new IOException(found.group() + " is too old: install 0." + MIN_MINOR + " or later");
    }
    return version;
  }

  boolean restoresSparseFiles() {
    return major > 0 || minor >= SPARSE_MINOR;
  }
}
