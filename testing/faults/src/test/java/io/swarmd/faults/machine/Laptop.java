package io.swarmd.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The laptop of {@code swarmd/packaging/test/bare-servers}. */
final class Laptop {

  static final Machine LAPTOP = new Machine(8, Map.of());
  static final String SHELL = "export PATH=~/swarmctl/bin:$PATH CURL_CA_BUNDLE=/srv/root.crt\n";
  static final String NODES = "docker node ls --format '{{.Hostname}} {{.Status}} {{if .ManagerStatus}}manager{{end}}'";

  private Laptop() {}

  /** Writes the .deb and the client archive of a built checkout. */
  static void pack(Path checkout, Path directory) {
    Machine.onHost("swarmd/packaging/test/quick-deb", checkout, directory.resolve("new.deb"));
    Output.of(new ProcessBuilder("sh", "-c", "mv new.deb $(dpkg-deb -W --showformat \"$0\" new.deb)",
        "swarmd_${Version}_${Architecture}.deb").directory(directory.toFile())).orFail();
    Machine.onHost(checkout.resolve("swarmd/packaging/client/build").toString(), directory);
  }

  /** Starts it with these packages, and the servers m1 to m4. */
  static void start(String packages) throws IOException {
    start(packages, 4);
  }

  /** {@code -Dservers.debian=12} selects the older release for the servers. */
  static void start(String packages, int servers) throws IOException {
    start(packages, servers, Map.of("DEBIAN", System.getProperty("servers.debian", "13")));
  }

  /** @param settings variables of the script */
  static void start(String packages, int servers, Map<String, String> settings) throws IOException {
    Machine.onHost(settings, "swarmd/packaging/test/bare-servers",
        Stream.concat(Stream.of(packages), IntStream.rangeClosed(1, servers).boxed()).toArray());
    Path shopRoot = Files.createDirectories(Checkout.file("target/shop")).resolve("root.tar");
    if (Files.notExists(shopRoot)) {
      Machine.onHost("docs/examples/shop/images/make", "root", shopRoot.resolveSibling("draft.tar"));
      Files.move(shopRoot.resolveSibling("draft.tar"), shopRoot);
    }
    Output.of(Machine.script("on", "8", "cat > /srv/shop-root.tar").redirectInput(shopRoot.toFile())).orFail();
  }

  /** Gives its user the real applications, and the root file system of their images in /srv. */
  static void copyApplications() {
    Path root = Checkout.file("target/applications").resolve("root.tar");
    Machine.onHost("testing/applications/images/make", "root", root);
    Output.of(Machine.script("on", "8", "cat > /srv/applications-root.tar").redirectInput(root.toFile())).orFail();
    Output.of(new ProcessBuilder("sh", "-ec", "tar -c docs/examples/shop testing/applications | "
        + "swarmd/packaging/test/machines on 8 runuser -u me -- tar -xC /home/me").directory(Machine.ROOT.toFile())).orFail();
  }

  /** Provides what the internet would: the shop's name, a CA and base images. */
  static void prepareShop(String... addresses) {
    LAPTOP.run("""
        curl -sSf -d '{"host": "shop.example.com", "addresses": ["%s"]}' m8:8055/add-a
        curl -sSf --cacert /srv/pebble.crt -o /srv/root.crt https://198.51.100.9:15000/roots/0
        """.formatted(String.join("\", \"", addresses)));
    type("""
        swarmctl cluster update default --acme-url https://198.51.100.9:14000/dir --acme-ca /srv/pebble.crt
        shop/images/make build /srv/shop-root.tar
        """);
  }

  static String type(String commands) {
    return LAPTOP.attemptAs("me", SHELL + commands).orFail();
  }

  static String fails(String commands) {
    Output output = LAPTOP.attemptAs("me", SHELL + commands);
    assertThat(output.exitCode()).as(output.text()).isEqualTo(255);
    return output.text();
  }
}
