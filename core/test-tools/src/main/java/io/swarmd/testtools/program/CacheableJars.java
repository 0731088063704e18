package io.swarmd.testtools.program;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites the libraries of a program so that its start-up cache can hold all their classes. The cache accepts no classes from
 * signed jars and none in the format of Java 5; the program would load those from their jars at each start and verify the
 * signatures.
 */
final class CacheableJars {

  private static final Pattern SIGNATURE = Pattern.compile("META-INF/[^/]+\\.(SF|RSA|DSA|EC)");
  private static final int JAVA_6 = 50;
  private static final int VERSION_OFFSET = 7;
  private static final ClassTransform UPGRADE_FORMAT = ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
      .andThen((made, part) -> made.with(part instanceof ClassFileVersion ? ClassFileVersion.of(JAVA_6, 0) : part));

  private CacheableJars() {}

  /** Rewrites the jars that need it. */
  static void prepare(Path libraries) throws IOException {
    List<Path> jars;
    try (Stream<Path> files = Files.list(libraries)) {
      jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
    }
    for (Path jar : jars) {
      try (ZipFile from = new ZipFile(jar.toFile())) {
        if (from.stream().anyMatch(entry -> isSignature(entry) || isOld(from, entry))) {
          write(from, jar);
        }
      }
    }
  }

  private static boolean isSignature(ZipEntry entry) {
    return SIGNATURE.matcher(entry.getName()).matches();
  }

  private static boolean isOld(ZipFile jar, ZipEntry entry) {
    if (!entry.getName().endsWith(".class")) {
      return false;
    }
    try (InputStream content = jar.getInputStream(entry)) {
      return content.readNBytes(VERSION_OFFSET + 1)[VERSION_OFFSET] < JAVA_6;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static void write(ZipFile from, Path jar) throws IOException {
    Path fresh = jar.resolveSibling(jar.getFileName() + ".new");
    ClassFile classes = ClassFile.of(StackMapsOption.GENERATE_STACK_MAPS, ClassHierarchyResolverOption.of(
        ClassHierarchyResolver.ofResourceParsing(name -> open(from, name)).orElse(ClassHierarchyResolver.defaultResolver())));
    try (ZipOutputStream to = new ZipOutputStream(Files.newOutputStream(fresh))) {
      for (ZipEntry entry : from.stream().filter(each -> !isSignature(each)).toList()) {
        to.putNextEntry(new ZipEntry(entry.getName()));
        byte[] content = from.getInputStream(entry).readAllBytes();
        to.write(isOld(from, entry) ? classes.transformClass(classes.parse(content), UPGRADE_FORMAT)
            : entry.getName().equals(JarFile.MANIFEST_NAME) ? withoutDigests(content) : content);
      }
    }
    Files.move(fresh, jar, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  private static InputStream open(ZipFile jar, ClassDesc name) {
    try {
      String descriptor = name.descriptorString();
      ZipEntry entry = jar.getEntry(descriptor.substring(1, descriptor.length() - 1) + ".class");
      return entry == null ? null : jar.getInputStream(entry);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static byte[] withoutDigests(byte[] content) throws IOException {
    Manifest manifest = new Manifest(new ByteArrayInputStream(content));
    manifest.getEntries().clear();
    ByteArrayOutputStream rest = new ByteArrayOutputStream();
    manifest.write(rest);
    return rest.toByteArray();
  }
}
