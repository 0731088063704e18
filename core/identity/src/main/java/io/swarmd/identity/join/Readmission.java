package io.swarmd.identity.join;

import io.swarmd.api.NodeSpec;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.token.ReturnToken;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Obtains a certificate for a node whose last one has expired or is not valid yet. No server accepts that in a handshake, so it
 * is sent as part of the request.
 *
 * @param anonymous connects to managers verified by the roots, without a client certificate
 */
record Readmission(Environment environment, EventLoop loop, Function<RootCertificates, AuthorityConnector> anonymous) {

  CompletableFuture<NodeCredentials> requestCertificate(NodeCredentials expired, Retries attempts) {
    return new Issuance(environment, loop, anonymous.apply(expired.roots())).obtain(
        request -> ReturnToken.of(expired, request), NodeSpec.Availability.ACTIVE, expired.roots(), attempts);
  }
}
