package io.swarmd.simulation.certificate;

import com.google.protobuf.ByteString;
import io.swarmd.ca.SigningRoot;
import io.swarmd.ca.issuance.CertificateIssuer;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.certificate.Pem;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * Issues certificates that are copies of the root with other dates. Nothing checks signatures in a simulation, and real
 * signatures would be slow and differ between runs.
 */
public final class SimulatedIssuer implements CertificateIssuer {

  /** The first root of every cluster. It has a real key, so that users can rotate it. */
  public static final CertificateAuthority FIRST_ROOT = CertificateAuthority.create(Instant.parse("2025-01-01T00:00:00Z"));

  /** Allows for differences between clocks, as with real certificates. */
  private static final Duration BACKDATE = Duration.ofHours(1);
  private static final DateTimeFormatter UTC_TIME = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final byte UTC_TIME_TAG = 0x17;
  private static final int UTC_TIME_LENGTH = 13;

  private final byte[] root;

  private SimulatedIssuer(ByteString rootPem) {
    this.root = Pem.parseAll(rootPem.toByteArray()).getFirst().content();
  }

  public static CertificateIssuer of(SigningRoot signing, Instant now) {
    return new SimulatedIssuer(signing.certificate());
  }


  @Override
  public byte[] issue(byte[] request, NodeSubject subject, Duration expiry, Instant now) {
    byte[] certificate = root.clone();
    int notBefore = dateAfter(certificate, 0);
    write(now.minus(BACKDATE), certificate, notBefore);
    write(now.plus(expiry), certificate, dateAfter(certificate, notBefore));
    return Pem.of("CERTIFICATE", certificate).encode();
  }

  private static int dateAfter(byte[] certificate, int from) {
    int at = from;
    while (certificate[at] != UTC_TIME_TAG || certificate[at + 1] != UTC_TIME_LENGTH || certificate[at + 14] != 'Z') {
      at++;
    }
    return at + 2;
  }

  private static void write(Instant date, byte[] certificate, int at) {
    System.arraycopy(UTC_TIME.format(date).getBytes(StandardCharsets.US_ASCII), 0, certificate, at, UTC_TIME_LENGTH);
  }
}
