package io.swarmd.architecture.release;

import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The public classes and members of the packages that docs/reference/embed.md promises, read from their compiled classes. */
final class EmbeddingApi {

  /** Each is in the module named after it. */
  private static final List<String> PACKAGES = List.of("embed", "junit", "simulation");
  private static final Set<String> OBJECT_MEMBERS = Set.of("equals", "hashCode", "toString");

  private EmbeddingApi() {}

  static List<String> names(Path root) {
    return PACKAGES.stream().map(name -> root.resolve("swarmd/" + name + "/target/classes/io/swarmd/" + name))
        .flatMap(EmbeddingApi::classesIn).filter(EmbeddingApi::isPublic)
        .flatMap(type -> Stream.concat(Stream.of(type.getName()), members(type))).toList();
  }

  private static Stream<JavaClass> classesIn(Path directory) {
    return new ClassFileImporter().withImportOption(file -> Path.of(file.asURI()).getParent().equals(directory))
        .importPath(directory).stream();
  }

  private static boolean isPublic(JavaClass type) {
    return type.getModifiers().contains(JavaModifier.PUBLIC) && type.getEnclosingClass().map(EmbeddingApi::isPublic).orElse(true);
  }

  /** Includes inherited members, as callers do not see where a member is declared. */
  private static Stream<String> members(JavaClass owner) {
    return Stream.of(owner.getConstructors(), owner.getAllMethods(), owner.getAllFields()).flatMap(Collection::stream)
        .filter(member -> has(member, JavaModifier.PUBLIC) && !has(member, JavaModifier.SYNTHETIC))
        .filter(member -> !OBJECT_MEMBERS.contains(member.getName()) && member.getOwner().getName().startsWith("io.swarmd"))
        .map(member -> owner.getName() + " " + signature(member) + (has(member, JavaModifier.STATIC) ? ", static" : ""));
  }

  private static boolean has(JavaMember member, JavaModifier modifier) {
    return member.getModifiers().contains(modifier);
  }

  private static String signature(JavaMember member) {
    return switch (member) {
      case JavaConstructor constructor -> member.getOwner().getSimpleName() + parameters(constructor);
      case JavaCodeUnit method -> method.getName() + parameters(method) + ": " + method.getRawReturnType().getSimpleName();
      case JavaField field -> field.getName() + ": " + field.getRawType().getSimpleName();
      default -> throw new IllegalArgumentException(member.getFullName());
    };
  }

  private static String parameters(JavaCodeUnit unit) {
    return unit.getRawParameterTypes().stream().map(JavaClass::getSimpleName).collect(joining(", ", "(", ")"));
  }
}
