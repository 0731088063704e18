package io.swarmd.identity.certificate;

import io.swarmd.api.v1.DoorKeys;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.bouncycastle.asn1.x500.X500Name;

/** The CA for host names that no public CA has signed (docs/reference/route-certificates.md, 2). No node trusts it. */
public final class LocalHostAuthority {

  private static final Duration VALIDITY = Duration.ofDays(90);
  private static final Duration ROOT_VALIDITY = Duration.ofDays(7300);
  private static final Duration BACKDATE = Duration.ofHours(1);

  private LocalHostAuthority() {}

  public static DoorKeys.Builder create(Instant now) {
    KeyPair pair = PrivateKeys.generate();
    X509Certificate root =
        CertificateProfile.root(new X500Name("CN=swarmd CA for local routes"), pair, now.minus(BACKDATE),
            now.plus(ROOT_VALIDITY));
    return DoorKeys.newBuilder().setLocalCa(text(CertificateChain.encode(root)))
        .setLocalCaKey(text(PrivateKeys.toPkcs8(pair.getPrivate()).encode()));
  }

  /** Returns a certificate and its new key as PEM. */
  public static String issue(DoorKeys keys, String host, Instant now) {
    KeyPair pair = PrivateKeys.generate();
    X509Certificate signed = CertificateProfile.host(pair, host, now.minus(BACKDATE), now.plus(VALIDITY),
        CertificateChain.parse(keys.getLocalCaBytes().toByteArray()).getFirst(),
        PrivateKeys.parse(keys.getLocalCaKeyBytes().toByteArray()));
    return text(CertificateChain.encode(signed)) + text(PrivateKeys.toPkcs8(pair.getPrivate()).encode());
  }

  private static String text(byte[] pem) {
    return new String(pem, StandardCharsets.US_ASCII);
  }
}
