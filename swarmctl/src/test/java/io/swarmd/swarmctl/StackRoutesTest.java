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
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      x-route: Shop.Test                                            | shop.test
      x-route: [shop.test/api strip, www.test redirect=shop.test]   | shop.test/api strip, www.test redirect=shop.test
      x-route: shop.test, expose: [3000, 53/udp]                    | shop.test:3000
      x-route: shop.test, expose: [3000, 4000]                      | shop.test
      x-route: 'shop.test:81', expose: [3000]                       | shop.test:81
      x-route: shop.test users=staff                                | shop.test users=shop_staff
      x-route: [a.test, {host: b.test, port: 81, path: /api, strip: true, log: false}] | a.test, b.test:81/api strip
      x-route: {host: a.test, users: staff, allow: [10.0.0.1]}      | a.test users=shop_staff allow=10.0.0.1/32
      x-route: {host: a.test, request_headers: {A: 1100, B: null}}  | a.test request-header=A:1100 request-header=B:
      x-route: {host: a.test, response_headers: {A: 'b, c.test'}}   | a.test response-header="A:b, c.test"
      x-route: a.test, deploy: {labels: {swarmd.route: 'B.test'}}   | B.test
      """)
  void fileCompletesTheRoute(String attributes, String label) throws IOException {
    line.shows(deploy(attributes));

    assertThat(line.control.services).singleElement()
        .satisfies(web -> assertThat(web.getSpec().getAnnotations().getLabelsMap()).containsEntry(Route.LABEL, label));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      x-route: {port: 80}          | host needs one value
      x-route: {host: a.test plain} | is not a host name
      x-route: {host: a.test, user: staff} | is not one of host
      x-route: {host: a.test, users: ''} | users needs one value
      x-route: {host: a.test, allow: []} | allow needs one value
      x-route: {host: a.test, hsts: 600} | hsts must be true or false
      x-route: {host: a.test, path: api} | is not a path
      x-route: {host: a.test, request_headers: [A]} | request_headers must be a mapping
      x-route: {host: a.test, request_headers: {A: 1.10}} | request_headers.A needs quotes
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
