package io.swarmd.routes.certificate;

import io.swarmd.api.v1.DoorSettings;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import java.net.URI;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.toolbox.JSONBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds, creates and updates the swarm's account at a CA (RFC 8555, 7.3). It blocks. */
final class AcmeAccounts {

  private static final Logger log = LoggerFactory.getLogger(AcmeAccounts.class);

  private AcmeAccounts() {}

  /** An external account key may be single-use. */
  static Login register(Session session, DoorSettings settings, KeyPair key) throws AcmeException {
    try {
      Login login = new AccountBuilder().useKeyPair(key).onlyExisting().createLogin(session);
      updateContact(login, settings.getAcmeEmail());
      return login;
    } catch (AcmeServerException unknown) {
      if (!unknown.getType().toString().endsWith(":accountDoesNotExist")) {
        throw unknown;
      }
    }
    AccountBuilder builder = new AccountBuilder().useKeyPair(key).agreeToTermsOfService();
    if (!settings.getAcmeEmail().isEmpty()) {
      builder.addEmail(settings.getAcmeEmail());
    }
    if (!settings.getAcmeEab().isEmpty()) {
      int colon = settings.getAcmeEab().lastIndexOf(':');
      builder.withKeyIdentifier(settings.getAcmeEab().substring(0, colon), settings.getAcmeEab().substring(colon + 1));
    } else if (session.getMetadata().isExternalAccountRequired()) {
      throw new Failure("the CA needs an external account: set \"swarmctl cluster update default --acme-eab KEY-ID:KEY\"", true,
          Optional.empty());
    }
    return builder.createLogin(session);
  }

  /** The library's editor cannot remove the last address. A rejected address must not stop renewals. */
  private static void updateContact(Login login, String email) throws AcmeException {
    List<URI> contacts = email.isEmpty() ? List.of() : List.of(URI.create("mailto:" + email));
    if (contacts.equals(login.getAccount().getContacts())) {
      return;
    }
    try (Connection connection = login.getSession().connect()) {
      connection.sendSignedRequest(login.getAccountLocation(), new JSONBuilder().put("contact", contacts), login);
      connection.readJsonResponse();
    } catch (AcmeServerException rejected) {
      log.warn("cannot update the email address of the ACME account: {}", AcmeConnection.describe(rejected.getProblem()));
    }
  }
}
