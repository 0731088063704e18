package io.swarmd.routes.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Account;
import io.swarmd.routes.certificate.HostAuthorities.Window;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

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
          "externalAccountBindingRequired": true, "externalAccountMACKeys": {"shop": "%s"}}}""".formatted(address, KEY));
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
