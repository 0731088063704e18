package io.swarmd.swarmctl.connection;

import io.grpc.Channel;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.api.v1.IdentifyResponse;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.http.Executables;
import io.swarmd.model.certificate.PemPiece;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Decides whether a manager runs on this machine. The kind of address does not tell, as sockets can be forwarded. */
public final class ThisMachine {

  private static final int MAX_CERTIFICATE_BYTES = 1 << 20;

  private ThisMachine() {}

  /** @param isUnixSocket decides if the user may not read this machine's node id */
  public static boolean runs(Channel manager, boolean isUnixSocket) {
    return isHere(ManagerNodeGrpc.newBlockingStub(manager).identify(IdentifyRequest.getDefaultInstance()), isUnixSocket);
  }

  static boolean isHere(IdentifyResponse manager, boolean ifUnknown) {
    // Nodes run Linux. Windows would take some paths for network shares.
    if (Executables.IS_WINDOWS || manager.getNodeId().isEmpty()) {
      return false;
    }
    try (InputStream file = Files.newInputStream(Path.of(manager.getCertificatePath()))) {
      // The id is the certificate's common name. It is random, so that a search finds nothing else, and needs no X.509 classes.
      return PemPiece.of(file.readNBytes(MAX_CERTIFICATE_BYTES)).stream().anyMatch(piece -> piece instanceof PemPiece.Block block
          && new String(block.content(), StandardCharsets.ISO_8859_1).contains(manager.getNodeId()));
    } catch (AccessDeniedException hidden) {
      return ifUnknown;
    } catch (IOException | InvalidPathException missing) {
      return false;
    }
  }
}
