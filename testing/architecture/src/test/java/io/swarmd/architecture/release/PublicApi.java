package io.swarmd.architecture.release;

import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The public classes of the modules that others use as libraries, each with its public members in a line of text. Messages on
 * the wire are left out, as their classes follow from the wire's contract; so are the programs.
 */
record PublicApi(SortedMap<String, Set<String>> members) {

  private static final List<String> EXCLUDED = List.of("io.swarmd.api", "io.swarmd.swarmd", "io.swarmd.swarmctl");
  /** Marks a method that implementers must provide. */
  private static final String TO_IMPLEMENT = "abstract ";
  private static final Set<String> OBJECT_MEMBERS = Set.of("equals", "hashCode", "toString");
  private static final String INDENT = "  ";

  static PublicApi of(JavaClasses classes) {
    SortedMap<String, Set<String>> members = new TreeMap<>();
    classes.stream().filter(PublicApi::isPublic).forEach(found -> members.put(found.getName(), members(found)));
    return new PublicApi(members);
  }

  private static boolean isPublic(JavaClass found) {
    return EXCLUDED.stream().noneMatch(name -> (found.getPackageName() + ".").startsWith(name + "."))
        && found.getModifiers().contains(JavaModifier.PUBLIC) && found.getEnclosingClass().map(PublicApi::isPublic).orElse(true);
  }

  /** Includes inherited members, as callers do not see where a member is declared. */
  private static Set<String> members(JavaClass owner) {
    boolean whole = !owner.getModifiers().contains(JavaModifier.ABSTRACT);
    return Stream.of(owner.getConstructors(), owner.getAllMethods(), owner.getAllFields()).flatMap(Collection::stream)
        .filter(member -> has(member, JavaModifier.PUBLIC) && !has(member, JavaModifier.SYNTHETIC)
            && !(whole && has(member, JavaModifier.ABSTRACT)) && !OBJECT_MEMBERS.contains(member.getName())
            && member.getOwner().getName().startsWith("io.swarmd"))
        .map(PublicApi::line).collect(TreeSet::new, Set::add, Set::addAll);
  }

  private static boolean has(JavaMember member, JavaModifier modifier) {
    return member.getModifiers().contains(modifier);
  }

  private static String line(JavaMember member) {
    String modifiers = has(member, JavaModifier.STATIC) ? "static " : has(member, JavaModifier.ABSTRACT) ? TO_IMPLEMENT : "";
    return modifiers + switch (member) {
      case JavaConstructor made -> "new" + parameters(made);
      case JavaCodeUnit method -> method.getName() + parameters(method) + ": " + method.getRawReturnType().getSimpleName();
      case JavaField field -> field.getName() + ": " + field.getRawType().getSimpleName();
      default -> throw new IllegalArgumentException(member.getFullName());
    };
  }

  private static String parameters(JavaCodeUnit unit) {
    return unit.getRawParameterTypes().stream().map(JavaClass::getSimpleName).collect(joining(", ", "(", ")"));
  }

  /** A class in a line, its members in lines below it. */
  String text() {
    return members.entrySet().stream().map(found -> found.getKey() + "\n"
        + found.getValue().stream().map(member -> INDENT + member + "\n").collect(joining())).collect(joining());
  }

  static PublicApi parse(List<String> lines) {
    SortedMap<String, Set<String>> members = new TreeMap<>();
    for (String line : lines) {
      if (line.startsWith(INDENT)) {
        members.get(members.lastKey()).add(line.strip());
      } else {
        members.put(line, new TreeSet<>());
      }
    }
    return new PublicApi(members);
  }

  /** The members that a later version removes, and those that it newly requires of implementers. */
  List<String> brokenBy(PublicApi later) {
    return members.entrySet().stream().flatMap(released -> Optional.ofNullable(later.members.get(released.getKey()))
        .map(now -> broken(released.getKey(), released.getValue(), now)).orElse(Stream.of(released.getKey() + " is missing")))
        .toList();
  }

  private static Stream<String> broken(String name, Set<String> released, Set<String> now) {
    return Stream.concat(
        released.stream().filter(member -> !now.contains(member) && !now.contains(withBody(member)))
            .map(member -> name + " lacks " + member),
        now.stream().filter(member -> member.startsWith(TO_IMPLEMENT) && !released.contains(member))
            .map(member -> name + " newly has to have " + member));
  }

  private static String withBody(String member) {
    return member.startsWith(TO_IMPLEMENT) ? member.substring(TO_IMPLEMENT.length()) : member;
  }
}
