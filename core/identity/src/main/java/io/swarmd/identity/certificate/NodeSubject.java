package io.swarmd.identity.certificate;

import io.swarmd.identity.Role;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;

/**
 * The subject of a node certificate.
 *
 * @param selfIssued whether a manager has signed it for itself, so that no leader has confirmed the role
 */
public record NodeSubject(String nodeId, Role role, String clusterId, boolean selfIssued) {

  static final String ROOT_NAME = "swarm-ca";
  static final String SELF_ISSUED = "swarmd-self-issued";

  public NodeSubject(String nodeId, Role role, String clusterId) {
    this(nodeId, role, clusterId, false);
  }

  X500Name name() {
    X500NameBuilder name = new X500NameBuilder();
    add(name, BCStyle.O, clusterId);
    add(name, BCStyle.OU, role.unit());
    if (selfIssued) {
      add(name, BCStyle.OU, SELF_ISSUED);
    }
    add(name, BCStyle.CN, nodeId);
    return name.build();
  }

  static X500Name rootName() {
    X500NameBuilder name = new X500NameBuilder();
    add(name, BCStyle.CN, ROOT_NAME);
    return name.build();
  }

  /** Ids and roles fit a printable string, which SwarmKit also uses. */
  private static void add(X500NameBuilder name, ASN1ObjectIdentifier attribute, String value) {
    name.addRDN(attribute, new DERPrintableString(value));
  }

  /** The server names that the certificate is valid for; managers also act as the certificate authority. */
  public List<String> serverNames() {
    return role == Role.MANAGER ? List.of(role.unit(), nodeId, ROOT_NAME) : List.of(role.unit(), nodeId);
  }
}
