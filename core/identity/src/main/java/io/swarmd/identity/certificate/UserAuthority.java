package io.swarmd.identity.certificate;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.IssueUserCertificateResponse;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.UserCA;
import io.swarmd.identity.IdentityException;
import io.swarmd.model.access.LoginCertificate;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.time.WireTime;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;

/** The CA of users who have logged in (docs/reference/teams/logins.md, 5.2). No node trusts it. */
public final class UserAuthority {

  private static final Duration ROOT_VALIDITY = Duration.ofDays(7300);
  private static final Duration BACKDATE = Duration.ofHours(1);
  /** The attributes of the subject for these fields of {@link User}. */
  private static final ASN1ObjectIdentifier LOGIN_ID = BCStyle.SERIALNUMBER;
  private static final ASN1ObjectIdentifier LAST_REVOCATION = BCStyle.DN_QUALIFIER;

  private UserAuthority() {}

  public static UserCA create(Instant now) {
    KeyPair pair = PrivateKeys.generate();
    X509Certificate root = CertificateProfile.root(X500Name.getInstance(LoginCertificate.ISSUER.getEncoded()), pair,
        now.minus(BACKDATE), now.plus(ROOT_VALIDITY));
    return UserCA.newBuilder().setCertificate(ByteString.copyFrom(CertificateChain.encode(root)))
        .setKey(ByteString.copyFrom(PrivateKeys.toPkcs8(pair.getPrivate()).encode())).build();
  }

  public static X509Certificate root(UserCA ca) {
    return CertificateChain.parse(ca.getCertificate().toByteArray()).getFirst();
  }

  /** The form of {@code UserCA.provider_digest}. */
  public static ByteString digest(ByteString provider) {
    return ByteString.copyFrom(Sha256.newDigest().digest(provider.toByteArray()));
  }

  /** The name becomes the CN, and each group a prefixed OU, so that no OU equals a node role. */
  public static IssueUserCertificateResponse issue(UserCA ca, CertificateRequest request, User user, Instant now) {
    // Passed as strings, values starting with # would be parsed as encoded.
    X500NameBuilder subject = new X500NameBuilder();
    user.getGroupsList().forEach(group -> subject.addRDN(BCStyle.OU, new DERUTF8String(group)));
    subject.addRDN(BCStyle.CN, new DERUTF8String(user.getName()));
    if (!user.getLoginId().isEmpty()) {
      subject.addRDN(LOGIN_ID, new DERPrintableString(user.getLoginId()));
    }
    if (user.getLastRevocation() != 0) {
      subject.addRDN(LAST_REVOCATION, new DERPrintableString(Long.toString(user.getLastRevocation())));
    }
    Instant end = now.plus(LoginCertificate.VALIDITY).truncatedTo(ChronoUnit.SECONDS);
    X509Certificate signed = CertificateProfile.user(request.publicKey(), subject.build(), now.minus(BACKDATE), end,
        root(ca), PrivateKeys.parse(ca.getKey().toByteArray()));
    return IssueUserCertificateResponse.newBuilder().setUser(user).setExpiresAt(WireTime.timestamp(end))
        .setCertificate(new String(CertificateChain.encode(signed), StandardCharsets.US_ASCII)).build();
  }

  /**
   * Returns the user of a certificate.
   *
   * @param ca empty if nobody has logged in yet
   * @throws IdentityException with the reason why it is invalid
   */
  public static User check(Optional<UserCA> ca, byte[] der, Instant now) {
    X509Certificate presented = CertificateChain.decode(der);
    if (ca.isEmpty() || presented.getBasicConstraints() >= 0 || !isSigned(presented, root(ca.get()))) {
      throw new IdentityException("your login is from another swarm, or from before its login provider changed");
    }
    if (now.isAfter(presented.getNotAfter().toInstant())) {
      throw new IdentityException("your login expired at " + presented.getNotAfter().toInstant());
    }
    if (now.isBefore(presented.getNotBefore().toInstant())) {
      throw new IdentityException("your login is not valid before " + presented.getNotBefore().toInstant());
    }
    X500Name subject = X500Name.getInstance(presented.getSubjectX500Principal().getEncoded());
    User.Builder user = User.newBuilder().setWay(User.Way.OIDC).setName(values(subject, BCStyle.CN).getFirst())
        .addAllGroups(values(subject, BCStyle.OU));
    values(subject, LOGIN_ID).forEach(user::setLoginId);
    values(subject, LAST_REVOCATION).forEach(millis -> user.setLastRevocation(Long.parseLong(millis)));
    return user.build();
  }

  private static boolean isSigned(X509Certificate presented, X509Certificate root) {
    try {
      presented.verify(root.getPublicKey());
      return true;
    } catch (GeneralSecurityException other) {
      return false;
    }
  }

  private static List<String> values(X500Name name, ASN1ObjectIdentifier type) {
    return Arrays.stream(name.getRDNs(type)).map(part -> ((ASN1String) part.getFirst().getValue()).getString()).toList();
  }
}
