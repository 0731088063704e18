package io.swarmd.network.image;

import com.google.protobuf.ByteString;
import io.swarmd.agent.image.ClusterImages;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImagePermit;
import io.swarmd.api.v1.ImageServer;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.http.SocketServer;
import io.swarmd.identity.certificate.CertificateSubject;
import io.swarmd.identity.tls.NodeIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers images directly between this node and reachable ones. Both sides authenticate by certificate. A node serves only the
 * peers that the leader has permitted, and each only the permitted image. Thread-safe.
 */
public final class DirectImages {

  private static final Logger log = LoggerFactory.getLogger(DirectImages.class);

  /** A node sends its request at once. */
  private static final int REQUEST_TIMEOUT_MILLIS = 10_000;
  private static final int MAX_CONNECTIONS = 100;
  private static final int MAX_PERMITS = 10_000;

  private final NodeSockets sockets;
  private final NodeIdentity identity;
  private final Map<ByteString, Permitted> permits = new LruCache<>(MAX_PERMITS);
  private final SocketServer server = new SocketServer("images-to-nodes", MAX_CONNECTIONS, this::serve);
  private Optional<ServerSocketChannel> listener = Optional.empty();

  private record Permitted(ImagePermit permit, OfferedImages images) {}

  public DirectImages(NodeSockets sockets, NodeIdentity identity) {
    this.sockets = sockets;
    this.identity = identity;
  }

  /** Reads directly from other nodes if possible, otherwise through the managers. */
  public ClusterImages reading(ClusterImages throughManagers) {
    return new DirectReader(sockets, identity, throughManagers);
  }

  /** Delegates the managers' requests, and serves nodes that have a permit. */
  public OfferedImages offering(OfferedImages images) {
    return (call, answer) -> {
      if (call.hasRead()) {
        requireComplete(images, call.getRead().getImageDigest());
      }
      images.handle(call, answer);
      if (call.hasPermit()) {
        ImageServer.newBuilder().setAddress(admit(new Permitted(call.getPermit(), images))).build().writeTo(answer);
      }
    };
  }

  /**
   * Managers relay only a few images at a time. Relaying one that is still downloading, perhaps through managers too, could
   * deadlock.
   */
  private static void requireComplete(OfferedImages images, String digest) throws IOException {
    ByteArrayOutputStream described = new ByteArrayOutputStream();
    images.handle(ImageCall.newBuilder()
        .setDescribe(DescribeImageRequest.newBuilder().setReference(digest).setBrief(true)).build(), described);
    if (ImageDescription.parseFrom(described.toByteArray()).getId().isEmpty()) {
      throw new IllegalStateException(
          "this node is still getting image " + digest + ", and gives it only to nodes that reach it");
    }
  }

  /** Returns where this node serves others; empty if they do not reach it. */
  private String admit(Permitted permitted) {
    try {
      sockets.reach(permitted.permit().getPlace());
      String address = listen();
      synchronized (permits) {
        permits.put(permitted.permit().getPermit(), permitted);
      }
      return address;
    } catch (IOException unreachable) {
      log.debug("managers relay images to other nodes: {}", unreachable.getMessage());
      return "";
    }
  }

  private synchronized String listen() throws IOException {
    ServerSocketChannel current = sockets.listen();
    if (listener.filter(known -> known == current).isEmpty()) {
      listener = Optional.of(current);
      server.start(current,
          failure -> log.warn("cannot accept an image connection from another node: {}", failure.getMessage()));
    }
    InetSocketAddress address = (InetSocketAddress) current.getLocalAddress();
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  private void serve(SocketChannel connection) {
    try (connection; Socket plain = connection.socket();
        SSLSocket tls = (SSLSocket) identity.socketContext().getSocketFactory().createSocket(plain, "", 0, true)) {
      tls.setUseClientMode(false);
      tls.setNeedClientAuth(true);
      tls.setSoTimeout(REQUEST_TIMEOUT_MILLIS);
      tls.startHandshake();
      String reader = nodeId(tls);
      ReadImageRequest wanted = ReadImageRequest.parseDelimitedFrom(tls.getInputStream());
      BlobFraming.Output answer = new BlobFraming.Output(tls.getOutputStream());
      require(reader, wanted).handle(ImageCall.newBuilder().setRead(wanted).build(), answer);
      answer.end();
    } catch (IOException | RuntimeException failure) {
      // The peer falls back to a manager and gets the error there.
      log.debug("image transfer to another node failed: {}", failure.getMessage());
    }
  }

  /** Returns the other node, as its certificate names it. */
  static String nodeId(SSLSocket connected) throws IOException {
    return CertificateSubject.of((X509Certificate) connected.getSession().getPeerCertificates()[0]).commonName();
  }

  private OfferedImages require(String reader, ReadImageRequest wanted) throws IOException {
    Permitted permitted;
    synchronized (permits) {
      permitted = wanted == null ? null : permits.get(wanted.getPermit());
    }
    if (permitted == null || !permitted.permit().getNodeId().equals(reader)
        || !permitted.permit().getImageDigest().equals(wanted.getImageDigest())) {
      throw new IOException("node " + reader + " has no permit for the image");
    }
    return permitted.images();
  }
}
