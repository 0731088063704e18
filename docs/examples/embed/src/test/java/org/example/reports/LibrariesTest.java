package org.example.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.spi.SLF4JServiceProvider;

/** A program that embeds a swarm chooses its own logging, and gets no test libraries. */
class LibrariesTest {

  @Test
  void noLogComesWithASwarm() {
    assertEquals(0, ServiceLoader.load(SLF4JServiceProvider.class).stream().count());
  }

  @Test
  void noTestLibrariesComeWithASwarm() {
    List<String> found = Stream.of(System.getProperty("java.class.path").split(":"))
        .filter(jar -> jar.matches(".*/(assertj|awaitility|jqwik|archunit|mockito|hamcrest|jmh|logback|jul-to-slf4j).*"
            + "|.*-tests\\.jar")).toList();
    assertEquals(List.of(), found);
  }
}
