package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever operators, leaders and CAs do, no proxy gets an untrusted certificate while the host's trusted one is valid. */
@Tag("longer")
@Tag("on-change")
@Tag(Seeds.TAG)
class TrustedCertificatesTest {

  static LongStream seeds() {
    return LongStream.of(Seeds.first(3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void trustedCertificateIsNeverReplacedByAnUntrustedOne(long seed) {
    new Run(seed).run();
  }

  private static final class Run extends RoutedCluster {
    private static final List<String> HOSTS = List.of(HOST, WILDCARD, "wiki.example.com");
    private static final List<String> CAS = List.of("", "https://other.test", "https://staging.test");

    private final Random random;
    private final List<IssuedChain> own = new ArrayList<>();
    private final Map<String, Instant> trustedUntil = new HashMap<>();
    private final Map<String, Instant> removedAt = new HashMap<>();

    Run(long seed) {
      super(seed);
      random = new Random(seed);
    }

    void run() {
      deploy("anchor", "keeps-the-proxy.test");
      advance(Duration.ofMinutes(1));
      proxyNode().afterEachMessage(() -> HOSTS.forEach(this::check));
      for (int step = 0; step < 80; step++) {
        act(random.nextInt(HOSTS.size()));
      }

      cluster.acme().fail(Optional.empty());
      put(ProxySecrets.SETTINGS, DoorSettings.getDefaultInstance());
      HOSTS.forEach(host -> deploy("s" + HOSTS.indexOf(host), host));
      advance(Duration.ofDays(2));
      assertThat(HOSTS).allSatisfy(host -> assertThat(trustedUntil.get(host)).as(host).isAfter(environment.now()));
    }

    private void act(int index) {
      String host = HOSTS.get(index);
      String service = "s" + index;
      switch (random.nextInt(10)) {
        case 0, 1 -> deploy(service, host);
        case 2 -> {
          String secret = "own" + own.size();
          own.add(createCertificate(secret, host));
          deploy(service, host + " cert=" + secret);
        }
        case 3 -> remove(service);
        case 4 -> removeUnusedSecrets();
        case 5 -> put(ProxySecrets.SETTINGS, DoorSettings.newBuilder().setAcmeUrl(CAS.get(random.nextInt(CAS.size()))).build());
        case 6 -> electAnother(Duration.ofSeconds(15));
        case 7 -> cluster.acme().fail(Optional.of(new Failure("down", true, Optional.empty())).filter(_ -> random.nextBoolean()));
        case 8 -> advance(Duration.ofMinutes(2));
        default -> advance(Duration.ofDays(random.nextInt(20)));
      }
    }

    private void check(String host) {
      Instant now = environment.now();
      if (proxyNode().items().stream().noneMatch(item -> item.getRoute().getName().equals(host))) {
        removedAt.putIfAbsent(host, now);
        return;
      }
      Instant removed = removedAt.remove(host);
      if (removed != null && Duration.between(removed, now).toDays() >= 29) {
        trustedUntil.remove(host);
      }
      String pem = servedPem(host).or(() -> servedPem(WILDCARD)).orElse("nothing");
      Optional<Instant> end = Stream.concat(own.stream(), cluster.acme().certificates().stream())
          .filter(chain -> chain.getPem().equals(pem) && cluster.acme().isSystemTrusted(chain))
          .map(chain -> WireTime.instant(chain.getNotAfter())).filter(now::isBefore).findFirst();
      if (end.isPresent()) {
        trustedUntil.put(host, end.get());
      } else if (trustedUntil.getOrDefault(host, now).isAfter(now.plus(Duration.ofMinutes(1)))) {
        cluster.violations().add(host + " gets " + pem + ", but had a trusted certificate until " + trustedUntil.get(host));
      }
    }
  }
}
