package io.swarmd.network.proxy;

import io.swarmd.agent.process.Programs;
import io.swarmd.agent.system.OsRelease;
import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.model.route.HaproxyInstallation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds this machine's HAProxy. It runs the program again only after its file has changed. Thread-safe. */
public final class HaproxyDetector {

  private static final Pattern VERSION = Pattern.compile("version (\\d{1,3}\\.\\d{1,3}(\\.\\d{1,3})?)");

  private final String searchPath;
  private final Path osRelease;
  private String knownFile = "";
  private String version = "";

  public HaproxyDetector() {
    this(Programs.DEFAULT_PATH, OsRelease.FILE);
  }

  HaproxyDetector(String searchPath, Path osRelease) {
    this.searchPath = searchPath;
    this.osRelease = osRelease;
  }

  /** Blocks. */
  public synchronized HaproxyInstallation detect() {
    Optional<Path> program = Programs.find("haproxy", searchPath);
    String file = program.map(HaproxyDetector::identity).orElse("");
    if (version.isEmpty() || !file.equals(knownFile)) {
      Matcher found = VERSION.matcher(program.flatMap(path -> ProgramOutput.of(List.of(path.toString(), "-v"))).orElse(""));
      version = found.find() ? found.group(1) : "";
      knownFile = file;
    }
    return new HaproxyInstallation(version, Stream.of("ID", "VERSION_ID")
        .flatMap(name -> OsRelease.field(osRelease, name).stream()).collect(Collectors.joining(" ")));
  }

  private static String identity(Path program) {
    try {
      BasicFileAttributes file = Files.readAttributes(program, BasicFileAttributes.class);
      return file.fileKey() + " " + file.lastModifiedTime() + " " + file.size();
    } catch (IOException removed) {
      return "";
    }
  }
}
