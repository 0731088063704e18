package io.swarmd.swarmctl.provision;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.regex.Pattern;

/** The subject of a node's certificate, which is readable even if the node is stopped or locked. */
record Membership(String swarmId, String nodeId, boolean isManager) {

  /** A damaged certificate counts as that of an unknown swarm. */
  static Membership of(String base64Certificate) {
    try {
      X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
          .generateCertificate(new ByteArrayInputStream(Base64.getDecoder().decode(base64Certificate)));
      String subject = certificate.getSubjectX500Principal().getName();
      return new Membership(part(subject, "O"), part(subject, "CN"), part(subject, "OU").equals("swarm-manager"));
    } catch (CertificateException | IllegalArgumentException damaged) {
      return new Membership("unknown", "unknown", false);
    }
  }

  private static String part(String subject, String name) {
    return Pattern.compile("\\b" + name + "=([\\w-]+)").matcher(subject).results().map(found -> found.group(1)).findFirst()
        .orElse("unknown");
  }
}
