package io.swarmd.swarmctl;

import io.swarmd.identity.Role;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.ControlSocket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;

/** A control socket with fake services, for commands that run in a process of their own. */
final class FakeManager implements AutoCloseable {

  final FakeControl control = new FakeControl();
  final FakeDeploys deploys = new FakeDeploys(control);
  private final ControlSocket socket;

  FakeManager(Path path) {
    NodeIdentity manager = new NodeIdentity(NodeCredentials.issue(CertificateAuthority.create(Instant.now()),
        new NodeSubject("m1", Role.MANAGER, "cluster"), CertificateAuthority.DEFAULT_EXPIRY, Instant.now()));
    socket = ControlSocket.open(path, manager, Authorization.controlSocket(() -> manager.current().asLocalCaller()),
        Stream.concat(Stream.of(control), deploys.services().stream()).toList());
  }

  @Override
  public void close() {
    socket.close();
  }
}
