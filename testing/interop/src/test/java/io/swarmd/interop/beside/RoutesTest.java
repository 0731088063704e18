package io.swarmd.interop.beside;

import static io.swarmd.interop.beside.RoutedServices.CONTAINER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.beside.RoutedServices.Client;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Routes to containers, with HAProxy as the proxy and Pebble as the CA. */
@Timeout(600)
@Needs({Tools.ROOT, "dockerd", "haproxy", "pebble", "curl", "openssl"})
@Execution(ExecutionMode.SAME_THREAD)
class RoutesTest {

  private static final String SHOP = "shop.example.com";
  private static RoutedServices swarm;

  @BeforeAll
  static void start() throws IOException {
    swarm = new RoutedServices(2);
    swarm.startCa();
    swarm.docker("secret create people " + Files.writeString(swarm.file("people"), "\ufeffann:open sesame\r\n"));
    swarm.docker("secret create own " + swarm.certificate("first", "DNS:own.example.com"));
    swarm.create("shop", SHOP + ", a.test/api strip, b.test/api, www.test redirect=" + SHOP + ", in.test users=people, "
        + "own.example.com cert=own, bare.test plain, *.all.test", CONTAINER + " --replicas 2");
    swarm.swarm().awaitRunning("shop", 2);
    swarm.awaitResponse("https://" + SHOP, "version=1");
  }

  @AfterAll
  static void stop() throws IOException {
    swarm.close();
  }

  @Test
  @Tag("routes-1")
  @Tag("routes-2")
  void everyNodeServesIssuedCertificateAndForwardsClientAddress() throws IOException {
    String root = swarm.file("root").toString();
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(swarm.curl("--cacert", root, "https://" + SHOP).text()).as(swarm.ctl("route ls")).startsWith("version="));

    for (Swarmd node : swarm.machines.nodes()) {
      assertThat(swarm.curl("--cacert", root, "--resolve", SHOP + ":443:" + swarm.machines.ipv4(node.machine()), "-w",
          " http=%{http_version}", "https://" + SHOP).text())
          .contains("from=" + swarm.machines.ipv4(swarm.client) + " proto=https").endsWith("http=2");
      assertThat(swarm.get("https://" + SHOP, "--resolve", SHOP + ":443:[" + swarm.machines.ipv6(node.machine()) + "]"))
          .contains("from=" + swarm.machines.ipv6(swarm.client) + " ");
    }
    assertThat(swarm.get("http://" + SHOP + "/a?b", "-i")).contains("location: https://" + SHOP + "/a?b").endsWith("=308");
    assertThat(Files.readString(swarm.file("pebble.log"))).containsOnlyOnce("Issued certificate").doesNotContain(".test");
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(swarm.ctl("route ls")).contains(" ok").doesNotContain("problem", "unchecked"));
  }

  @Test
  @Tag("routes-3")
  void onlyTrustedProxiesCanNameTheClient() {
    String own = swarm.machines.ipv4(swarm.client);
    assertThat(swarm.get("http://bare.test", "-H", "X-Forwarded-For: 192.0.2.9", "-H", "X-Forwarded-Proto: https"))
        .contains("from=" + own + " proto=http ");

    swarm.ctl("cluster update default --trusted-proxies " + own);
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.get("http://" + SHOP, "-H", "X-Forwarded-For: 192.0.2.9",
        "-H", "X-Forwarded-Proto: https")).contains("from=192.0.2.9, " + own + " proto=https"));

    swarm.ctl("cluster update default --trusted-proxies=");
    await().atMost(Swarm.PATIENCE).until(() -> !swarm.get("http://bare.test", "-H", "X-Forwarded-For: 192.0.2.9")
        .contains("192.0"));
  }

  @Test
  @Tag("routes-4")
  @Tag("routes-5")
  void hostsPathsAndPasswordsDetermineResponse() throws IOException {
    assertThat(swarm.get("http://other.test")).endsWith("=404");
    assertThat(swarm.get("https://other.test")).endsWith("=404");
    assertThat(swarm.get("https://a.test/api/x?y")).contains("path=/x?y ");
    assertThat(swarm.get("https://a.test/api")).contains("path=/ ");
    assertThat(swarm.get("https://b.test/api/x")).contains("path=/api/x ");
    assertThat(swarm.get("https://b.test/apis")).endsWith("=404");
    for (String around : new String[] {"/../admin", "/%2e%2E/admin", "/..%2fadmin", "/..\\admin", "/..;/admin"}) {
      assertThat(swarm.get("https://b.test/api" + around, "--path-as-is")).as(around).endsWith("=400");
    }
    assertThat(swarm.get("https://b.test/api/a..b")).endsWith("=200");
    assertThat(swarm.get("https://www.test/x", "-i")).contains("location: https://" + SHOP + "/x").endsWith("=308");
    assertThat(swarm.get("https://in.test")).endsWith("=401");
    assertThat(swarm.get("https://in.test", "-u", "ann:open")).endsWith("=401");
    assertThat(swarm.get("https://in.test", "-u", "ann:open sesame")).endsWith("=200");
    assertThat(swarm.curl("--cacert", Files.writeString(swarm.file("local"), swarm.ctl("route ca")).toString(),
        "https://any.all.test").text()).startsWith("version=");
  }

  @Test
  @Tag("routes-25")
  void changedCertificateIsServedByTheSameProxy() {
    assertThat(swarm.curl("--cacert", swarm.file("first").toString(), "https://own.example.com").text()).startsWith("version=");
    String proxy = swarm.swarm().running("swarmd-door").getFirst().getId();
    String second = swarm.certificate("second", "DNS:own.example.com").toString();

    swarm.ctl("secret update own --file " + second);

    await().atMost(Swarm.PATIENCE).until(() -> swarm.curl("--cacert", second, "https://own.example.com").succeeded());
    assertThat(swarm.swarm().running("swarmd-door").getFirst().getId()).isEqualTo(proxy);
  }

  /** The proxy is the only task of m1, and joined the network after its start. */
  @Test
  void networkCheckTestsFromAndToTheProxy() {
    assertThat(swarm.ctl("network check front")).containsPattern("m1 +m2 .* ok").containsPattern("m2 +m1 .* ok")
        .doesNotContain("Not tested");
  }

  @Test
  @Tag("routes-7")
  void updateLosesNoRequest() throws IOException {
    try (Client load = swarm.load(SHOP)) {
      // The update does not wait for ports, so for a while both tasks run and refuse connections.
      swarm.update("shop", "--env-add V=2 --env-add LATE=6");
      load.awaitVersion("2");
      assertThat(load.lost()).isEmpty();
    }
  }

  @Test
  void passwordCoversThePathOfAnotherService() {
    swarm.create("docs", "in.test/docs", "--constraint node.hostname==m1 -e V=docs");
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(swarm.get("https://in.test/docs/", "-u", "ann:open sesame")).startsWith("version=docs"));
    assertThat(swarm.get("https://in.test/docs/")).endsWith("=401");
    swarm.swarm().remove("docs");
  }
}
