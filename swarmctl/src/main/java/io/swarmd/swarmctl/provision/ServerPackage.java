package io.swarmd.swarmctl.provision;

import io.swarmd.model.digest.Sha256;
import io.swarmd.model.release.Release;
import io.swarmd.model.text.SavedText;
import io.swarmd.swarmctl.command.CommandException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A {@code .deb} of {@code bin/package} on this machine. */
record ServerPackage(Path path, String version, String architecture, long bytes, String sha256) {

  static final Comparator<String> VERSIONS = Comparator.comparing(ServerPackage::numbers, Arrays::compare);
  private static final Pattern NAME = Pattern.compile("swarmd_(\\d[^_]*)_([a-z0-9]+)\\.deb");
  private static final byte[] MAGIC = "!<arch>\ndebian-binary".getBytes(StandardCharsets.US_ASCII);

  private static long[] numbers(String version) {
    return Pattern.compile("\\d{1,18}").matcher(version).results().mapToLong(number -> Long.parseLong(number.group())).toArray();
  }

  /** Whether this client can set up a machine that has the version. */
  static boolean isRecent(String version) {
    return VERSIONS.compare(version, Release.PREVIOUS.toString()) >= 0;
  }

  /** It may be later than this program. */
  Release release() {
    long[] numbers = numbers(version);
    Planner.require(numbers[0] == 0 && numbers[1] <= Integer.MAX_VALUE,
        path + " has a version that this swarmctl does not know: use the swarmctl that came with it");
    return new Release((int) numbers[1]);
  }

  /** The file, or the directory's newest package for each architecture. */
  static List<ServerPackage> at(Path path) {
    if (!Files.exists(path)) {
      throw new CommandException("--package: " + path + " does not exist");
    }
    List<ServerPackage> found = newest(Files.isDirectory(path) ? list(path) : Stream.of(path));
    if (found.isEmpty()) {
      throw new CommandException("--package: " + path + (Files.isDirectory(path) ? " has no file" : " is not")
          + " named swarmd_VERSION_ARCHITECTURE.deb, of version " + Release.PREVIOUS + " or later");
    }
    return found;
  }

  /** Looks in the client's directory and the one that it was unpacked in; in a checkout, in target/dist. */
  static List<ServerPackage> besideClient() {
    try {
      Path jar = Path.of(ServerPackage.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      List<String> places = jar.getParent().endsWith("target") ? List.of("../../target/dist") : List.of(".", "..");
      return newest(places.stream().flatMap(place -> list(jar.resolveSibling(place).normalize()))
          .filter(file -> hasSameOwner(file, jar)));
    } catch (URISyntaxException unknown) {
      return List.of();
    }
  }

  /** In a directory such as /tmp, another user could offer a package. */
  private static boolean hasSameOwner(Path file, Path jar) {
    try {
      return Files.getOwner(file).equals(Files.getOwner(jar));
    } catch (IOException unreadable) {
      return false;
    }
  }

  private static Stream<Path> list(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList().stream();
    } catch (IOException unreadable) {
      return Stream.empty();
    }
  }

  private static List<ServerPackage> newest(Stream<Path> files) {
    Map<String, ServerPackage> byArchitecture = new LinkedHashMap<>();
    files.filter(file -> isRecent(namePart(file, 1))).sorted(Comparator.comparing(file -> namePart(file, 1), VERSIONS.reversed()))
        .forEachOrdered(file -> byArchitecture.computeIfAbsent(namePart(file, 2), _ -> read(file)));
    return List.copyOf(byArchitecture.values());
  }

  private static String namePart(Path file, int group) {
    Matcher name = NAME.matcher(file.getFileName().toString());
    return name.matches() ? name.group(group) : "";
  }

  private static ServerPackage read(Path file) {
    try (DigestInputStream content = new DigestInputStream(Files.newInputStream(file), Sha256.newDigest())) {
      if (!Arrays.equals(content.readNBytes(MAGIC.length), MAGIC)) {
        throw new CommandException(file + " is not a Debian package");
      }
      long bytes = MAGIC.length + content.transferTo(OutputStream.nullOutputStream());
      String sha256 = HexFormat.of().formatHex(content.getMessageDigest().digest());
      Path sums = file.resolveSibling("SHA256SUMS");
      if (Files.exists(sums) && SavedText.of(Files.readAllBytes(sums)).lines()
          .anyMatch(line -> line.endsWith(file.getFileName().toString()) && !line.startsWith(sha256))) {
        throw new CommandException(file + " does not match its checksum in " + sums + ": copy it again");
      }
      return new ServerPackage(file, namePart(file, 1), namePart(file, 2), bytes, sha256);
    } catch (IOException | IllegalArgumentException unreadable) {
      throw new CommandException("cannot read " + file + ": " + unreadable.getMessage());
    }
  }
}
