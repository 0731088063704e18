import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.jar.Attributes.Name;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Copies the libraries that programs name, without native code for other platforms. What is for this one lies beside them, so
 * that it need not be unpacked at each start. To be run as {@code java Libraries.java PROGRAM.jar... TO}.
 */
final class Libraries {

  private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|jnilib|dylib|a)");
  /** As the libraries write it. Netty's own, in the library of Ratis, are for a transport that nobody uses here. */
  private static final Pattern HERE = Pattern.compile(switch (System.getProperty("os.arch")) {
    case "amd64" -> ".*linux(64|-x86[-_]64|/amd64)[./].*";
    case "aarch64" -> ".*linux[-/]aarch_?64[./].*";
    default -> throw new IllegalStateException("There are no packages for " + System.getProperty("os.arch"));
  });

  private Libraries() {}

  public static void main(String... places) throws IOException {
    Path to = Files.createDirectories(Path.of(places[places.length - 1]));
    for (Path program : Stream.of(places).limit(places.length - 1).map(Path::of).toList()) {
      try (JarFile jar = new JarFile(program.toFile())) {
        for (String library : jar.getManifest().getMainAttributes().getValue(Name.CLASS_PATH).split(" ")) {
          copy(program.resolveSibling(library), to.resolve(Path.of(library).getFileName()));
        }
      }
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (ZipFile jar = new ZipFile(from.toFile())) {
      for (ZipEntry code : jar.stream().filter(Libraries::isNative).toList()) {
        if (HERE.matcher(code.getName()).matches()) {
          Path file = to.resolveSibling(Path.of(code.getName()).getFileName());
          try (InputStream content = jar.getInputStream(code)) {
            Files.write(file, content.readAllBytes());
          }
        }
      }
      try (ZipOutputStream fresh = new ZipOutputStream(Files.newOutputStream(to))) {
        jar.stream().filter(entry -> !isNative(entry)).forEach(entry -> add(jar, entry, fresh));
      }
    }
    Files.setLastModifiedTime(to, FileTime.fromMillis(Files.getLastModifiedTime(from).toMillis()));
  }

  private static boolean isNative(ZipEntry entry) {
    return NATIVE.matcher(entry.getName()).matches();
  }

  private static void add(ZipFile jar, ZipEntry entry, ZipOutputStream to) {
    try (InputStream content = jar.getInputStream(entry)) {
      to.putNextEntry(new ZipEntry(entry.getName()));
      content.transferTo(to);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
