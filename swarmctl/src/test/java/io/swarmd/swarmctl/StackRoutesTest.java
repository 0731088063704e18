package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.route.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The label that a deploy derives from the routes of a Compose file. */
class StackRoutesTest {

  private final CommandLineFixture line = new CommandLineFixture();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    line.close();
  }

  private String[] deploy(String attributes) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"),
        "services: {web: {image: host, " + attributes + "}}\nsecrets: {staff: {file: staff}}");
    Files.writeString(directory.resolve("staff"), "ann:tea");
    return new String[] {"stack", "deploy", "-d", "-c", file.toString(), "shop"};
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      x-route: Shop.Test                                            | shop.test
      x-route: [shop.test/api strip, www.test redirect=shop.test]   | shop.test/api strip, www.test redirect=shop.test
      x-route: shop.test, expose: [3000, 53/udp]                    | shop.test:3000
      x-route: shop.test, expose: [3000, 4000]                      | shop.test
      x-route: 'shop.test:81', expose: [3000]                       | shop.test:81
      x-route: shop.test users=staff                                | shop.test users=shop_staff
      x-route: a.test, deploy: {labels: {swarmd.route: 'B.test'}}   | B.test
      """)
  void fileCompletesTheRoute(String attributes, String label) throws IOException {
    line.shows(deploy(attributes));

    assertThat(line.control.services).singleElement()
        .satisfies(web -> assertThat(web.getSpec().getAnnotations().getLabelsMap()).containsEntry(Route.LABEL, label));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      x-route: {host: shop.test}   | write a route such as shop.example.com
      x-route: 80                  | write a route such as shop.example.com
      x-route: shop.test;stop      | is not a host name
      x-route: shop.test strpi     | is not one of strip
      """)
  void wrongRouteCreatesNothing(String attributes, String message) throws IOException {
    assertThat(line.run(deploy(attributes))).isEqualTo(255);

    assertThat(line.err).contains("compose.yaml:1: services.web.x-route is invalid: ", message);
    assertThat(line.control.changes).isEmpty();
  }
}
