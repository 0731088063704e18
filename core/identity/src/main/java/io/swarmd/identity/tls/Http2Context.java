package io.swarmd.identity.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCounted;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;

/**
 * A TLS context for HTTP/2, from any TLS implementation. It also accepts peers that negotiate no protocol in the handshake, for
 * which gRPC would close the connection: Docker Engines, both workers and managers, stop doing so after their certificate was
 * renewed while they ran.
 */
final class Http2Context extends SslContext {

  private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};
  private static final String[] PROTOCOLS = {ApplicationProtocolNames.HTTP_2};
  /** The protocols that gRPC accepts after a handshake; null is what engines other than Netty's report. */
  private static final List<String> ACCEPTED = Arrays.asList(ApplicationProtocolNames.HTTP_2, null);

  private final Supplier<SSLContext> factory;
  private final boolean client;
  private final List<String> ciphers;
  private volatile SSLContext context;

  private Http2Context(Supplier<SSLContext> factory, boolean client) {
    this.factory = factory;
    this.client = client;
    this.context = factory.get();
    Set<String> supported = Set.of(context.getSupportedSSLParameters().getCipherSuites());
    this.ciphers = Http2SecurityUtil.CIPHERS.stream().filter(supported::contains).toList();
  }

  static Http2Context client(Supplier<SSLContext> factory) {
    return new Http2Context(factory, true);
  }

  /** Requests the client's certificate, but also serves clients without one. */
  static Http2Context server(Supplier<SSLContext> factory) {
    return new Http2Context(factory, false);
  }

  /**
   * Disables the resumption of earlier sessions. A resumed session shows the peer the certificate of the first handshake: a node
   * promoted since would still count as a worker.
   */
  void invalidateSessions() {
    context = factory.get();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers) {
    return configured(context.createSSLEngine());
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers, String peerHost, int peerPort) {
    return configured(context.createSSLEngine(peerHost, peerPort));
  }

  private SSLEngine configured(SSLEngine created) {
    SSLEngine engine = new FreedEngine(created);
    engine.setUseClientMode(client);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(VERSIONS);
    parameters.setCipherSuites(ciphers.toArray(String[]::new));
    if (client) {
      parameters.setApplicationProtocols(PROTOCOLS);
    } else {
      parameters.setWantClientAuth(true);
      engine.setHandshakeApplicationProtocolSelector((handshake, offered) -> offered.contains(PROTOCOLS[0]) ? PROTOCOLS[0] : "");
    }
    engine.setSSLParameters(parameters);
    return engine;
  }

  @Override
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return () -> ACCEPTED;
  }

  @Override
  public boolean isClient() {
    return client;
  }

  @Override
  public List<String> cipherSuites() {
    return ciphers;
  }

  @Override
  public SSLSessionContext sessionContext() {
    return client ? context.getClientSessionContext() : context.getServerSessionContext();
  }

  /**
   * Frees an engine's native memory as soon as its connection has ended. BoringSSL's engine keeps two files open until both sides
   * are closed and its last bytes were read, which never happens after a connection broke.
   *
   * <p>Netty releases a reference-counted engine when it is done with it. This one has a single owner.
   */
  private static final class FreedEngine extends ForwardingEngine implements ReferenceCounted {

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private boolean freed;

    FreedEngine(SSLEngine engine) {
      super(engine);
    }

    @Override
    public boolean release() {
      if (!freed) {
        freed = true;
        free();
      }
      return true;
    }

    private void free() {
      engine.closeOutbound();
      try {
        ByteBuffer farewell = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        while (!engine.isOutboundDone() && engine.wrap(NOTHING, farewell.clear()).bytesProduced() > 0) {
          // there may be more of it
        }
        engine.closeInbound();
      } catch (SSLException cutOff) {
        // The engine is freed because of this very failure.
      }
    }

    @Override
    public boolean release(int decrement) {
      return release();
    }

    @Override
    public int refCnt() {
      return freed ? 0 : 1;
    }

    @Override
    public ReferenceCounted retain() {
      return this;
    }

    @Override
    public ReferenceCounted retain(int increment) {
      return this;
    }

    @Override
    public ReferenceCounted touch() {
      return this;
    }

    @Override
    public ReferenceCounted touch(Object hint) {
      return this;
    }
  }
}
