package io.swarmd.routes.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.http.OutboundClient;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Account;
import io.swarmd.routes.certificate.HostAuthorities.Probe;
import io.swarmd.routes.certificate.HostAuthorities.Window;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.toolbox.JSON;
import org.shredzone.acme4j.toolbox.JSONBuilder;

/** Features that Debian 12's Pebble lacks: persistent DNS records for wildcards, renewal information, and external accounts. */
@Tag("soak")
@EnabledIfSystemProperty(named = "pebble.dir", matches = ".+", disabledReason = "needs the programs of Pebble 2.10 or newer")
class AcmeAuthoritiesSoakTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String KEY = "k".repeat(64);

  private final AcmeAuthorities authorities = new AcmeAuthorities();
  private final List<Process> programs = new ArrayList<>();
  @TempDir
  private Path directory;
  private String records;
  private final int httpPort = Ports.free();
  private Account anonymous;

  @BeforeEach
  void startPebble() throws IOException {
    String names = "127.0.0.1:" + Ports.free();
    String address = "127.0.0.1:" + Ports.free();
    records = "127.0.0.1:" + Ports.free();
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=pebble",
        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key", "-out", "crt");
    Files.writeString(directory.resolve("pebble.json"), """
        {"pebble": {"listenAddress": "%s", "certificate": "crt", "privateKey": "key", "retryAfter": {"authz": 1, "order": 1},
          "httpPort": %d, "externalAccountBindingRequired": true, "externalAccountMACKeys": {"shop": "%s"}}}"""
        .formatted(address, httpPort, KEY));
    start("pebble-challtestsrv", "-dnsserver", names, "-management", records, "-http01=", "-https01=", "-tlsalpn01=", "-doh=");
    start("pebble", "-config", "pebble.json", "-dnsserver", names);
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> run("curl", "-sfk", "https://" + address + "/dir") != null);
    anonymous = new Account(DoorSettings.newBuilder().setAcmeUrl("https://" + address + "/dir")
        .setAcmeCa(Files.readString(directory.resolve("crt"))).build(), authorities.newKeys(Instant.EPOCH));
  }

  @AfterEach
  void stopPebble() {
    programs.forEach(Process::destroyForcibly);
  }

  @Test
  @Tag("routes-26")
  void wildcardIsOrderedByThePrintedRecordAndRenewedAsTheCaAdvises() {
    HostCertificate none = HostCertificate.newBuilder().setHost("*.shop.example.com")
        .setAcmeUrl(anonymous.settings().getAcmeUrl()).build();
    assertThatThrownBy(() -> obtain(anonymous, none)).hasMessageContaining("--acme-eab KEY-ID:KEY");
    assertThatThrownBy(() -> obtain(bound("x".repeat(64)), none)).hasMessageContaining("the CA says");

    Account account = bound(KEY);
    assertThatThrownBy(() -> obtain(account, none)).satisfies(refusal -> {
      Matcher advice = Pattern.compile("add the DNS record (\\S+) TXT (\"[^\"]+\")").matcher(refusal.getMessage());
      assertThat(advice.find()).as(refusal.getMessage()).isTrue();
      run("curl", "-sf", "-d", "{\"host\": \"" + advice.group(1) + ".\", \"value\": " + advice.group(2) + "}",
          records + "/set-txt");
    });
    IssuedChain first = obtain(account, none);
    Window window = authorities.window(account, first).join().orElseThrow();
    assertThat(window.start()).isStrictlyBetween(WireTime.instant(first.getNotBefore()), WireTime.instant(first.getNotAfter()));
    assertThat(window.nextQueryAt()).isPresent();

    // The CA rejects a second order that replaces the same certificate.
    HostCertificate stored = none.toBuilder().setIssued(first).build();
    assertThat(List.of(first, obtain(account, stored), obtain(account, stored))).doesNotHaveDuplicates();
  }

  @Test
  void hostThatTheCaCannotReachIsValidatedByTheHook() throws IOException {
    List<String> actions = new CopyOnWriteArrayList<>();
    HttpServer hook = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    hook.createContext("/", call -> {
      JSON record = JSON.parse(call.getRequestBody());
      actions.add(call.getRequestURI().getPath());
      run("curl", "-sf", records + "/set-txt", "-d",
          new JSONBuilder().put("host", record.get("fqdn").asString()).put("value", record.get("value").asString()).toString());
      call.sendResponseHeaders(204, -1);
    });
    hook.start();
    Account account = new Account(bound(KEY).settings().toBuilder()
        .setAcmeDnsHook("http://127.0.0.1:" + hook.getAddress().getPort()).build(), anonymous.keys());
    HostCertificate none =
        HostCertificate.newBuilder().setHost("wiki.example.com").setAcmeUrl(account.settings().getAcmeUrl()).build();
    try {
      assertThatThrownBy(() -> obtain(account, none)).hasCauseInstanceOf(HostAuthorities.ChallengeFailure.class);
      assertThat(actions).isEmpty();

      assertThat(authorities.isSystemTrusted(obtain(account, OrderRules.fallingBack(none, "closed", Instant.EPOCH)))).isFalse();
      assertThat(actions).containsExactly("/present", "/cleanup");
    } finally {
      hook.stop(0);
    }
  }

  @Test
  void deadServerIsNamedAndTheNextOrderMayPickAnother() throws Exception {
    Account account = bound(KEY);
    String thumbprint = account.keys().getThumbprint();
    HttpServer proxy = HostRequestsTest.proxy("127.0.0.1", httpPort, thumbprint);
    try {
      Probe probe = HostRequests.probe(HostRequestsTest.HOST,
          List.of(proxy.getAddress(), new InetSocketAddress("127.0.0.2", httpPort)), thumbprint, TIMEOUT);
      HostCertificate probed = OrderRules.probed(HostCertificate.newBuilder().setHost(HostRequestsTest.HOST).setFailures(5)
          .setAcmeUrl(account.settings().getAcmeUrl()).build(), probe);
      run("curl", "-sf", "-d", "{\"ip\": \"\"}", records + "/set-default-ipv6");
      run("curl", "-sf", "-d", "{\"ip\": \"127.0.0.2\"}", records + "/set-default-ipv4");

      assertThatThrownBy(() -> obtain(account, probed)).cause().isInstanceOfSatisfying(HostAuthorities.Failure.class, failure -> {
        HostCertificate failed = OrderRules.failed(probed, failure, Instant.EPOCH);
        assertThat(failed.getError()).contains("no proxy at 127.0.0.2 (connection refused)");
        assertThat(WireTime.instant(failed.getNextTry())).isEqualTo(Instant.EPOCH.plus(Duration.ofHours(1)));
      });

      run("curl", "-sf", "-d", "{\"ip\": \"127.0.0.1\"}", records + "/set-default-ipv4");
      assertThat(obtain(account, probed).getPem()).isNotEmpty();
    } finally {
      proxy.stop(0);
    }
  }

  @Test
  void accountFollowsTheEmailAddress() throws Exception {
    KeyPair key = PrivateKeys.generate();
    try (OutboundClient client = new OutboundClient(anonymous.settings().getAcmeCa())) {
      Session session = AcmeConnection.session(anonymous.settings().getAcmeUrl(), client);
      for (String email : List.of("", "ann@example.com", "bob@example.com", "")) {
        AcmeAccounts.register(session, bound(KEY).settings().toBuilder().setAcmeEmail(email).build(), key);

        assertThat(new AccountBuilder().useKeyPair(key).onlyExisting().create(session).getContacts())
            .isEqualTo(email.isEmpty() ? List.of() : List.of(URI.create("mailto:" + email)));
      }
    }
  }

  private Account bound(String key) {
    return new Account(anonymous.settings().toBuilder().setAcmeEab("shop:" + key).build(), anonymous.keys());
  }

  private IssuedChain obtain(Account account, HostCertificate stored) {
    HostCertificate ordered = OrderRules.ordered(stored, authorities.order(account, stored).join(), Instant.EPOCH);
    return await().atMost(TIMEOUT).until(() -> authorities.finish(account, ordered).join().issued(), Optional::isPresent)
        .orElseThrow();
  }

  private String run(String... command) {
    return Output.of(new ProcessBuilder(command).directory(directory.toFile())).orFail();
  }

  private void start(String program, String... flags) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("pebble.dir"), program).toString());
    builder.command().addAll(List.of(flags));
    builder.environment().put("PEBBLE_VA_NOSLEEP", "1");
    programs.add(builder.directory(directory.toFile()).redirectErrorStream(true)
        .redirectOutput(directory.resolve(program + ".log").toFile()).start());
  }
}
