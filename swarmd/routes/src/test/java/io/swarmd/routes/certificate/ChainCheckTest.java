package io.swarmd.routes.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.identity.certificate.PrivateKeys;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChainCheckTest {

  private static final KeyPair KEYS = PrivateKeys.generate();
  private static final Map<String, String> ISSUERS = Map.of("leaf", "middle", "middle", "root", "root", "root");

  @ParameterizedTest
  @CsvSource({"leaf middle, fine", "leaf middle root, fine", "leaf leaf middle, fine", "root, fine",
      "leaf, issuer CN=middle", "leaf root, issuer CN=middle", "leaf root middle, out of order"})
  void namesMissingAndMisplacedIssuers(String names, String expected) throws Exception {
    Map<String, X509Certificate> certificates = new HashMap<>();
    for (String name : ISSUERS.keySet()) {
      certificates.put(name, new JcaX509CertificateConverter().getCertificate(new JcaX509v3CertificateBuilder(
          new X500Name("CN=" + ISSUERS.get(name)), BigInteger.ONE, Date.from(Instant.EPOCH), Date.from(Instant.EPOCH),
          new X500Name("CN=" + name), KEYS.getPublic())
          .build(new JcaContentSignerBuilder("SHA256withECDSA").build(KEYS.getPrivate()))));
    }

    assertThat(ChainCheck.warning(Stream.of(names.split(" ")).map(certificates::get).toList()).orElse("fine")).contains(expected);
  }
}
