package io.swarmd.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.members;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.stream.Stream;

/** The stable API: everything public in a few packages. It exposes no other types, so that the rest can change. */
@ArchTag("longer")
@AnalyzeClasses(packages = "io.swarmd", importOptions = ImportOption.DoNotIncludeTests.class)
class PromisedApiTest {

  /** The packages intended for other programs, stable or not. */
  static final String[] PROGRAMS = {"io.swarmd.embed..", "io.swarmd.junit..", "io.swarmd.simulation.."};
  private static final String[] STABLE = {"io.swarmd.embed", "io.swarmd.junit", "io.swarmd.simulation"};
  /** The wire messages and services are stable too. */
  private static final String[] EXPOSABLE =
      {"java..", "io.swarmd.api", "io.grpc..", "com.github.dockerjava.api..", "org.junit.jupiter.api.."};

  private static boolean isVisible(JavaMember member) {
    return member.getModifiers().contains(JavaModifier.PUBLIC) || member.getModifiers().contains(JavaModifier.PROTECTED);
  }

  private static Stream<JavaClass> exposedTypes(JavaMember member) {
    return switch (member) {
      case JavaField field -> field.getType().getAllInvolvedRawTypes().stream();
      case JavaCodeUnit called -> Stream.concat(Stream.concat(Stream.of(called.getReturnType()),
          called.getParameterTypes().stream()).flatMap(type -> ((JavaType) type).getAllInvolvedRawTypes().stream()),
          called.getExceptionTypes().stream());
      default -> Stream.empty();
    };
  }

  private static boolean isStable(JavaClass type) {
    JavaClass element = type.getBaseComponentType();
    return element.isPrimitive() || Stream.concat(Stream.of(EXPOSABLE), Stream.of(STABLE)).anyMatch(allowed ->
        allowed.endsWith("..") ? element.getPackageName().startsWith(allowed.substring(0, allowed.length() - 2))
            : element.getPackageName().equals(allowed));
  }

  private static final ArchCondition<JavaMember> EXPOSE_STABLE_TYPES_ONLY =
      new ArchCondition<>("show only types that are promised, too") {
        @Override
        public void check(JavaMember member, ConditionEvents events) {
          exposedTypes(member).filter(type -> isVisible(member) && !isStable(type)).forEach(type ->
              events.add(SimpleConditionEvent.violated(member, member.getFullName() + " shows " + type.getName())));
        }
      };

  @ArchTest static final ArchRule membersShowNoInternalType =
      members().that().areDeclaredInClassesThat().resideInAnyPackage(STABLE)
          .and().areDeclaredInClassesThat().arePublic().should(EXPOSE_STABLE_TYPES_ONLY);

  @ArchTest static final ArchRule publicClassesExtendNoInternalType =
      classes().that().resideInAnyPackage(STABLE).and().arePublic()
          .should(new ArchCondition<>("extend only types that are promised, too") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
              Stream.concat(type.getRawSuperclass().stream(), type.getRawInterfaces().stream())
                  .filter(parent -> !isStable(parent)).forEach(parent -> events.add(
                      SimpleConditionEvent.violated(type, type.getName() + " is a " + parent.getName())));
            }
          });
}
