package io.swarmd.testtools;

import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the Maven command that runs one test again. */
final class RepeatCommand {

  static final String INTRODUCTION = "Repeat it: ";

  private RepeatCommand() {}

  static String of(Method test, String options) {
    Class<?> type = test.getDeclaringClass();
    String name = type.getName().substring(type.getName().lastIndexOf('.') + 1);
    return "mvn -q test -pl %s -Dtest='%s#%s' %s".formatted(module(type), name, test.getName(), options);
  }

  /** The class lies in {@code MODULE/target/test-classes}, somewhere below the folder that has {@code .mvn}. */
  private static String module(Class<?> type) {
    Path classes = Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    for (Path root = classes; root != null && classes.endsWith("target/test-classes"); root = root.getParent()) {
      if (Files.isDirectory(root.resolve(".mvn"))) {
        return root.relativize(classes.getParent().getParent()).toString();
      }
    }
    return "MODULE";
  }
}
