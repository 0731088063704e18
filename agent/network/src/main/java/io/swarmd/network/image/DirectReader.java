package io.swarmd.network.image;

import com.google.protobuf.ByteString;
import io.swarmd.agent.image.ClusterImages;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.http.BulkInputStream;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.HostAndPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads images from the nodes that have them. If a direct read fails, a manager relays the blob, or the rest of it. */
final class DirectReader implements ClusterImages {

  private static final Logger log = LoggerFactory.getLogger(DirectReader.class);

  private static final int CONNECT_MILLIS = 2_000;
  /** Longer, as the connection proves reachability, and a node busy with images responds slowly. */
  private static final int HANDSHAKE_MILLIS = 10_000;
  /** A node that has the image may have to save it first. One that is gone is noticed by {@link #PROBE_SECONDS}. */
  private static final int READ_TIMEOUT_MILLIS = 120_000;
  private static final int PROBE_SECONDS = 2;
  private static final int PROBES = 3;
  private static final int MAX_SOURCES = 1_000;

  private final NodeSockets sockets;
  private final NodeIdentity identity;
  private final ClusterImages throughManagers;
  /** The nodes that the leader named, by the permit for each. */
  private final Map<ByteString, ImageSource> sources = new LruCache<>(MAX_SOURCES);

  DirectReader(NodeSockets sockets, NodeIdentity identity, ClusterImages throughManagers) {
    this.sockets = sockets;
    this.identity = identity;
    this.throughManagers = throughManagers;
  }

  @Override
  public Optional<FindImageResponse> find(FindImageRequest request) {
    Optional<FindImageResponse> found = throughManagers.find(request);
    found.map(FindImageResponse::getSource).ifPresent(this::addSource);
    return found;
  }

  @Override
  public Optional<NodeImages> selectNeeded(NodeImages images) {
    return throughManagers.selectNeeded(images);
  }

  @Override
  public void addSource(ImageSource source) {
    if (source.getAddress().isEmpty()) {
      return;
    }
    synchronized (sources) {
      sources.put(source.getPermit(), source.toBuilder().clearImage().build());
    }
  }

  private Optional<ImageSource> source(ReadImageRequest request) {
    synchronized (sources) {
      return Optional.ofNullable(sources.get(request.getPermit()));
    }
  }

  private void fallBack(ReadImageRequest request, IOException reason) {
    synchronized (sources) {
      sources.remove(request.getPermit());
    }
    log.info("image {} comes from node {} through a manager, as a direct transfer failed: {}", request.getImageDigest(),
        request.getNodeId(), reason.getMessage());
  }

  @Override
  public InputStream read(ReadImageRequest request) throws IOException {
    return source(request).isPresent() ? new ResumingStream(request) : throughManagers.read(request);
  }

  private InputStream connect(ImageSource source, ReadImageRequest request) throws IOException {
    sockets.reach(source.getPlace());
    HostAndPort target = HostAndPort.parse(source.getAddress());
    SocketChannel connection = sockets.open();
    try {
      connection.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, PROBE_SECONDS);
      connection.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, PROBE_SECONDS);
      connection.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
      connection.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      connection.socket().connect(new InetSocketAddress(target.host(), target.port()), CONNECT_MILLIS);
      SSLSocket tls = (SSLSocket) identity.socketContext().getSocketFactory()
          .createSocket(connection.socket(), request.getNodeId(), target.port(), true);
      tls.setSoTimeout(HANDSHAKE_MILLIS);
      tls.startHandshake();
      if (!DirectImages.nodeId(tls).equals(request.getNodeId())) {
        throw new IOException("another node answers at " + source.getAddress());
      }
      tls.setSoTimeout(READ_TIMEOUT_MILLIS);
      request.writeDelimitedTo(tls.getOutputStream());
      return new BlobFraming.Input(tls.getInputStream(), connection);
    } catch (IOException | RuntimeException failure) {
      connection.close();
      throw failure;
    }
  }

  /** A blob stream that resumes over another path after a failure. */
  private final class ResumingStream extends BulkInputStream {

    private final ReadImageRequest request;
    private long bytesRead;
    /** Bytes read when the current stream was opened. */
    private long bytesReadAtOpen;
    private boolean isDirect;
    private InputStream currentStream;

    ResumingStream(ReadImageRequest request) throws IOException {
      this.request = request;
      this.currentStream = open();
    }

    private InputStream open() throws IOException {
      ReadImageRequest rest = request.toBuilder().setOffset(request.getOffset() + bytesRead).build();
      bytesReadAtOpen = bytesRead;
      Optional<ImageSource> source = source(request);
      isDirect = source.isPresent();
      if (isDirect) {
        try {
          return connect(source.get(), rest);
        } catch (IOException unreachable) {
          fallBack(request, unreachable);
          isDirect = false;
        }
      }
      return throughManagers.read(rest);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      while (true) {
        try {
          int more = currentStream.read(target, offset, length);
          bytesRead += Math.max(0, more);
          return more;
        } catch (IOException brokenOff) {
          if (!isDirect) {
            throw brokenOff;
          }
          currentStream.close();
          if (bytesRead == bytesReadAtOpen) {
            fallBack(request, brokenOff);
          }
          currentStream = open();
        }
      }
    }

    @Override
    public void close() throws IOException {
      currentStream.close();
    }
  }
}
