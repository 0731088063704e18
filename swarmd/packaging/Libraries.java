import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ConstantPoolSharingOption;
import java.lang.classfile.ClassFile.DebugElementsOption;
import java.lang.classfile.ClassFile.ShortJumpsOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.jar.Attributes.Name;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Copies the programs' libraries without unused packages, local variable names and native code. Native code for one architecture
 * is stored next to them, so that it need not be unpacked at each start. Run it as
 * {@code java [-Darchitecture=arm64] Libraries.java PROGRAM.jar... TO}.
 */
final class Libraries {

  private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|jnilib|dylib|a)");
  private static final String ARCHITECTURE = System.getProperty("architecture", System.getProperty("os.arch"));
  /** The platform, as the libraries name it. Netty's native libraries in Ratis are for an unused transport. */
  private static final Pattern TARGET = Pattern.compile(switch (ARCHITECTURE) {
    case "amd64" -> ".*linux(64|-x86[-_]64|/amd64)[./].*";
    case "arm64", "aarch64" -> ".*linux[-/]aarch_?64[./].*";
    default -> throw new IllegalStateException("There are no packages for " + ARCHITECTURE);
  });
  /** Ratis' own transport and metrics, for which swarmd has others, and the messages of Google's APIs that come with gRPC. */
  private static final Pattern UNUSED = Pattern.compile(String.join("|",
      "org/apache/ratis/thirdparty/(io/grpc|com/codahale|com/google/(gson|protobuf/util))/",
      "org/apache/ratis/thirdparty/io/netty/(resolver/dns|handler/(proxy|ssl/ocsp|codec/(dns|http|http2|rtsp|spdy)))/",
      "org/apache/ratis/(test/|proto/grpc/|proto/FileTransferExampleServiceGrpc)",
      "com/google/(api|apps|cloud|geo|logging|longrunning|rpc|shopping|type)/",
      "io/grpc/protobuf/StatusProto"));
  /** Line numbers stay, for stack traces. No jump may be rewritten, as the old stack maps would not fit then. */
  private static final ClassFile CLASSES = ClassFile.of(DebugElementsOption.DROP_DEBUG, ConstantPoolSharingOption.NEW_POOL,
      StackMapsOption.DROP_STACK_MAPS, ShortJumpsOption.FAIL_ON_SHORT_JUMPS);

  private Libraries() {}

  public static void main(String... places) throws IOException {
    Path to = Files.createDirectories(Path.of(places[places.length - 1]));
    Map<Path, Path> sources = new HashMap<>();
    for (Path program : Stream.of(places).limit(places.length - 1).map(Path::of).toList()) {
      try (JarFile jar = new JarFile(program.toFile())) {
        for (String library : jar.getManifest().getMainAttributes().getValue(Name.CLASS_PATH).split(" ")) {
          sources.put(to.resolve(Path.of(library).getFileName()), program.resolveSibling(library));
        }
      }
    }
    for (Map.Entry<Path, Path> library : sources.entrySet()) {
      copy(library.getValue(), library.getKey());
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (ZipFile jar = new ZipFile(from.toFile())) {
      for (ZipEntry code : jar.stream().filter(Libraries::isNative).toList()) {
        if (TARGET.matcher(code.getName()).matches()) {
          Path file = to.resolveSibling(Path.of(code.getName()).getFileName());
          try (InputStream content = jar.getInputStream(code)) {
            Files.write(file, content.readAllBytes());
          }
        }
      }
      try (ZipOutputStream fresh = new ZipOutputStream(Files.newOutputStream(to))) {
        // A changed class would not match its signature.
        boolean isSigned = jar.stream().anyMatch(entry -> entry.getName().endsWith(".SF"));
        jar.stream().filter(entry -> !isNative(entry) && !UNUSED.matcher(entry.getName()).lookingAt())
            .forEach(entry -> add(jar, entry, fresh, isSigned));
      }
    }
    Files.setLastModifiedTime(to, FileTime.fromMillis(Files.getLastModifiedTime(from).toMillis()));
  }

  private static boolean isNative(ZipEntry entry) {
    return NATIVE.matcher(entry.getName()).matches();
  }

  private static void add(ZipFile jar, ZipEntry entry, ZipOutputStream to, boolean isSigned) {
    try (InputStream content = jar.getInputStream(entry)) {
      to.putNextEntry(new ZipEntry(entry.getName()));
      byte[] bytes = content.readAllBytes();
      if (entry.getName().endsWith(".class")) {
        ClassModel type = CLASSES.parse(bytes);
        requireNoUnused(type);
        bytes = isSigned ? bytes : strip(type);
      }
      to.write(bytes);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Keeps the compiler's stack maps: recomputing them would need classes that are referenced but absent. */
  private static byte[] strip(ClassModel type) {
    return CLASSES.transformClass(type, ClassTransform.transformingMethods((method, part) -> {
      if (part instanceof CodeModel code) {
        method.transformCode(code, CodeTransform.endHandler(end -> code.findAttribute(Attributes.stackMapTable())
            .ifPresent(frames -> end.with(StackMapTableAttribute.of(frames.entries())))));
      } else {
        method.with(part);
      }
    }));
  }

  /** A newer library that needs one of those packages must fail the build, and not a node. */
  private static void requireNoUnused(ClassModel type) {
    for (PoolEntry constant : type.constantPool()) {
      if (constant instanceof ClassEntry other && UNUSED.matcher(other.asInternalName()).lookingAt()) {
        throw new IllegalStateException(
            type.thisClass().asInternalName() + " needs " + other.asInternalName() + ", which Libraries.UNUSED leaves out");
      }
    }
  }
}
