package io.swarmd.architecture.release;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.StringEntry;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The string constants in classes. */
record Constants(JavaClasses classes) {

  Set<String> texts() {
    return classes.stream().filter(found -> found.getSource().isPresent()).flatMap(Constants::texts).collect(Collectors.toSet());
  }

  private static Stream<String> texts(JavaClass found) {
    try (InputStream bytes = found.getSource().orElseThrow().getUri().toURL().openStream()) {
      return StreamSupport.stream(ClassFile.of().parse(bytes.readAllBytes()).constantPool().spliterator(), false)
          .filter(StringEntry.class::isInstance).map(entry -> ((StringEntry) entry).stringValue());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
