package io.swarmd.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs every command of the guides and compares its output with the page. {@code -Dguides.write=true} writes the output into
 * the pages instead; {@code -Dguides.page=secrets,updates} selects pages, and {@code -Dguides.engines=true} those with Engines.
 */
class GuidesTest {

  private static final Path DOCS = Checkout.file("docs");
  /** Sorts pages to save time: a page that ends with a running swarm comes right before those that need one. */
  private static final Comparator<Page> THRIFTY =
      Comparator.<Page, Boolean>comparing(page -> page.beginning().equals(Page.SWARM))
          .thenComparing(page -> !page.remainder().isEmpty()).thenComparing(Page::name);

  @TestFactory
  Stream<DynamicTest> pages() throws IOException {
    return tests(Boolean.getBoolean("guides.engines") ? List.of(Page.ONE_ENGINE)
        : List.of(Page.BARE, Page.SWARM, Page.ONE_ENGINE));
  }

  /** These tests take minutes. Run them with {@code -Dgroups=soak -DexcludedGroups=}. */
  @TestFactory
  @Tag("soak")
  Stream<DynamicTest> pagesWithEngines() throws IOException {
    return tests(List.of(Page.ENGINES));
  }

  private static Stream<DynamicTest> tests(List<String> beginnings) throws IOException {
    Machine.needPrograms();
    boolean writes = Boolean.getBoolean("guides.write");
    GuideRunner reading = new GuideRunner(writes);
    Stream<DynamicTest> pages = pages(beginnings).stream().sorted(THRIFTY)
        .map(page -> dynamicTest(page.name(), () -> {
          if (page.steps().stream().anyMatch(step -> step.command().equals("bring-shop"))) {
            prepareShop();
          }
          if (page.steps().stream().anyMatch(step -> step.command().startsWith("grpcurl"))) {
            Tools.need("grpcurl", "protoc", "grpc_python_plugin");
          }
          if (page.steps().stream().anyMatch(step -> step.command().startsWith("swarmctl backup target"))) {
            Tools.need("restic");
          }
          if (page.steps().stream().anyMatch(step -> step.command().equals("bring-etcd"))) {
            Tools.need("etcd", "etcdctl");
          }
          reading.begin(page);
          if (writes) {
            reading.write(page);
          } else {
            assertThat(reading.differences(page)).isEmpty();
          }
        }));
    return Stream.concat(pages, Stream.of(dynamicTest("the machines are given back", reading::clear)));
  }

  /** The machines reach no package mirror, so the files of the shop's images are collected here, once. */
  private static void prepareShop() throws IOException {
    Tools.need("docker-compose");
    Tools.need("mmdebstrap");
    Path root = Checkout.file("target/shop/root.tar");
    if (Files.notExists(root)) {
      Path unfinished = Files.createDirectories(root.getParent()).resolve("shop-root-unfinished.tar");
      Output.of(new ProcessBuilder(DOCS.resolve("examples/shop/images/make").toString(), "root", unfinished.toString()),
          new byte[0], Duration.ofMinutes(20)).orFail();
      Files.move(unfinished, root);
    }
  }

  private static List<Page> pages(List<String> beginnings) throws IOException {
    List<String> wanted = List.of(System.getProperty("guides.page", "").split(","));
    try (Stream<Path> files = Files.walk(DOCS)) {
      return files.filter(file -> file.toString().endsWith(".md")).map(GuidesTest::read)
          .filter(page -> beginnings.contains(page.beginning()))
          .filter(page -> wanted.equals(List.of("")) || wanted.contains(page.name().replace(".md", ""))).toList();
    }
  }

  private static Page read(Path file) {
    try {
      return Page.read(file);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
