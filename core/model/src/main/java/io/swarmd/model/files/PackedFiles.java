package io.swarmd.model.files;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.api.v1.PackedFolder;
import io.swarmd.model.text.CommaSeparated;
import io.swarmd.model.text.VisibleText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Packs a directory into the data of one config or secret, and unpacks it (docs/reference/compose-files/deploys.md, 10). */
public final class PackedFiles {

  /** The label of services that lists the targets of their packed configs and secrets. */
  public static final String LABEL = "swarmd.unpack";
  /** Nodes keep the files in memory. */
  public static final int MAX_BYTES = 16 << 20;
  public static final int MAX_FILES = 5000;
  /** Protobuf reads 100 levels of messages, and a directory takes two. */
  public static final int MAX_DEPTH = 40;
  /** The permissions and the sticky bit; never setuid or setgid. */
  public static final int MODE_BITS = 01777;

  /** Room for the names, beside the contents. */
  private static final int NAME_BYTES = 4 << 20;

  private PackedFiles() {}

  public static List<String> targets(Annotations service) {
    return CommaSeparated.parse(service.getLabelsOrDefault(LABEL, ""));
  }

  public static void addTarget(Annotations.Builder service, String target) {
    service.putLabels(LABEL, CommaSeparated.text(Stream.concat(targets(service.build()).stream(), Stream.of(target)).toList()));
  }

  /** The volume or host path at the target of a packed config or secret, which gets its files. */
  public static Optional<Mount> filledMount(String target, Annotations service, TaskSpec task) {
    return !targets(service).contains(target) ? Optional.empty() : task.getContainer().getMountsList().stream()
        .filter(mount -> mount.getTarget().equals(target) && !mount.getSource().isEmpty())
        .filter(mount -> mount.getType() == Mount.Type.VOLUME || mount.getType() == Mount.Type.BIND)
        .findFirst();
  }

  public static ByteString pack(PackedFile file) {
    ByteString.Output packed = ByteString.newOutput();
    try (OutputStream gzip = new GZIPOutputStream(packed)) {
      file.writeTo(gzip);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return packed.toByteString();
  }

  /**
   * Unpacks data that any client may have written.
   *
   * @throws IllegalArgumentException if it is malformed or too large, or a name would lead out of its directory
   */
  public static PackedFile unpack(ByteString data) {
    return unpack(data, MAX_FILES);
  }

  static PackedFile unpack(ByteString data, int maxFiles) {
    PackedFile file;
    try (InputStream gzip = new GZIPInputStream(data.newInput())) {
      byte[] bytes = gzip.readNBytes(MAX_BYTES + NAME_BYTES);
      require(gzip.read() < 0, "is too large");
      require(count(CodedInputStream.newInstance(bytes), 0, maxFiles) <= maxFiles, "has more than " + maxFiles + " files");
      file = PackedFile.parseFrom(bytes);
    } catch (IOException malformed) {
      throw new IllegalArgumentException("its data is not a packed directory", malformed);
    }
    // The Engine would follow it on the node.
    require(!file.hasLink(), "is a link");
    checkNames(file);
    return file;
  }

  /** Counts the files before they become objects: millions of empty ones fit into a few kilobytes. */
  private static int count(CodedInputStream message, int depth, int maxFiles) throws IOException {
    require(depth <= 2 * MAX_DEPTH + 1, "is nested too deeply");
    boolean isFile = depth % 2 == 0;
    int nested = isFile ? PackedFile.FOLDER_FIELD_NUMBER : PackedFolder.FILES_FIELD_NUMBER;
    int files = isFile ? 1 : 0;
    int fields = 0;
    for (int tag = message.readTag(); tag != 0; tag = message.readTag()) {
      require(++fields <= (isFile ? PackedFile.getDescriptor().getFields().size() : maxFiles), "has too many files");
      if (WireFormat.getTagFieldNumber(tag) == nested) {
        int limit = message.pushLimit(message.readRawVarint32());
        files += count(message, depth + 1, maxFiles);
        message.popLimit(limit);
      } else {
        require(WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_START_GROUP && message.skipField(tag), "is malformed");
      }
    }
    return files;
  }

  private static void checkNames(PackedFile file) {
    Set<Path> names = new HashSet<>();
    for (PackedFile inner : file.getFolder().getFilesList()) {
      Path name = path(inner.getName());
      require(name.getNameCount() == 1 && !Set.of(".", "..").contains(name.toString()) && names.add(name),
          "has the invalid name \"" + VisibleText.value(inner.getName()) + "\"");
      checkNames(inner);
    }
  }

  private static void require(boolean condition, String fault) {
    if (!condition) {
      throw new IllegalArgumentException("its packed directory " + fault);
    }
  }

  /** Writes a relative path as in a URI. Only that form keeps all bytes of a name, whatever the locale of the process is. */
  public static String escaped(Path relative) {
    if (!relative.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      // Names are text there, and the URI of a path would begin with a drive.
      return URLEncoder.encode(relative.toString().replace('\\', '/'), StandardCharsets.UTF_8).replace("+", "%20")
          .replace("%2F", "/");
    }
    return Path.of("/").resolve(relative).toUri().getRawPath().replaceAll("^/|/$", "");
  }

  /**
   * Returns the relative path that {@link #escaped} wrote.
   *
   * @throws IllegalArgumentException if the text is invalid
   */
  public static Path path(String escaped) {
    Path absolute = Path.of(URI.create("file:///" + escaped));
    require(absolute.getNameCount() > 0, "has an empty name");
    return absolute.subpath(0, absolute.getNameCount());
  }
}
