package io.swarmd.web.access;

import java.security.cert.X509Certificate;
import java.util.function.Predicate;

/** Configures who may use the web UI. Under an access policy, users need a certificate or a login at the policy's provider. */
public sealed interface Access {

  /** The browsers that have opened a link on loopback. */
  sealed interface ByLink extends Access {

    OneTimeLink link();
  }

  /** Those who can read a manager's link, on its machine or through an SSH tunnel. */
  record ThisMachine(OneTimeLink link) implements ByLink {}

  /** The one browser of a client, which serves the page itself. Managers authenticate its channel, also under a policy. */
  record Client(OneTimeLink link) implements ByLink {}

  /** Everybody who knows the password. */
  record Login(String password) implements Access {}

  /** Nobody, unless an access policy has a login provider. */
  record Provider() implements Access {}

  /**
   * Everybody whose client certificate the TLS handshake accepted.
   *
   * @param mayChange whether the owner of these certificates may also change things, if the page allows changes at all. The
   *     others are viewers under an access policy, whatever their names.
   */
  record Certificate(Predicate<X509Certificate[]> mayChange) implements Access {

    /** Gives every certificate all rights. */
    public Certificate() {
      this(shown -> true);
    }
  }
}
