package io.swarmd.testtools;

import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Path;

/** Writes the Maven command that runs one test again. */
final class RepeatCommand {

  static final String INTRODUCTION = "Repeat it: ";

  private RepeatCommand() {}

  static String of(Method test, String options) {
    Class<?> type = test.getDeclaringClass();
    String name = type.getName().substring(type.getName().lastIndexOf('.') + 1);
    return "mvn -q test -pl %s -Dtest='%s#%s' %s".formatted(Checkout.ROOT.relativize(moduleDirectory(type)), name, test.getName(),
        options);
  }

  /** Test classes are in {@code MODULE/target/test-classes}. */
  static Path moduleDirectory(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString())).resolve("../..").normalize();
  }
}
