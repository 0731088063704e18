package io.swarmd.dockerapi.http;

import io.swarmd.api.v1.User;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import jdk.net.ExtendedSocketOptions;
import org.eclipse.jetty.http.HostPortHttpField;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.HostPort;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP server on unix sockets, protected by file permissions, and on TCP ports, protected by client certificates. Requests run
 * on virtual threads and may block.
 */
public final class HttpEndpoint implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(HttpEndpoint.class);

  /** Length of the accept queue: docker does not retry when a full queue refuses it. */
  static final int QUEUE = 1000;
  /** Docker's limit. dockerode repeats a whole spec in the query and in a header. */
  private static final int MAX_HEAD_BYTES = 1 << 20;
  /** For listeners that untrusted clients can reach: a head is held in memory before its sender is known. */
  private static final int MAX_UNTRUSTED_HEAD_BYTES = 32 << 10;
  /** Threads in addition to the two that each listener needs. */
  private static final int SPARE_THREADS = 4;

  private final Server server;

  private HttpEndpoint(Server server) {
    this.server = server;
  }

  /** An address to listen on. */
  public sealed interface Listener {

    /**
     * A unix socket with mode 0660.
     *
     * @param group may use it as well as its owner; the owner's group when empty
     */
    record Unix(Path path, Optional<String> group) implements Listener {}

    /** A unix socket whose clients all count as one user. */
    record Limited(Unix socket, User user) implements Listener {}

    /** A unix socket that another program, such as systemd, opened and passed to this process. */
    record Passed() implements Listener {}

    /**
     * A TCP port for clients with a certificate.
     *
     * @param trust requires client certificates and verifies them
     */
    record Tls(String host, int port, SSLContext trust) implements Listener {}

    /**
     * A TCP port for clients with a certificate, and at times for those without one, whom the first handlers must then check.
     *
     * @param hasTokens whether a new connection may come without a certificate
     */
    record TlsOrToken(Tls port, BooleanSupplier hasTokens) implements Listener {}

    /**
     * A TCP port for all clients that the first handlers admit.
     *
     * @param tls empty for plain HTTP
     */
    record Tcp(String host, int port, Optional<SSLContext> tls) implements Listener {}
  }

  /**
   * Starts the server.
   *
   * @param headers added to every response
   * @param first handlers that run before the routes
   * @throws IOException when it cannot listen on an address; the message names it
   */
  public static HttpEndpoint start(List<Listener> listeners, Routes routes, Map<String, String> headers,
      Handler... first) throws IOException {
    return start("the Engine API", listeners, routes, headers, Limits.USUAL, first);
  }

  /**
   * Starts the server with other limits.
   *
   * @param name of the service, for messages
   */
  public static HttpEndpoint start(String name, List<Listener> listeners, Routes routes, Map<String, String> headers,
      Limits limits, Handler... first) throws IOException {
    QueuedThreadPool threads = new QueuedThreadPool(2 * listeners.size() + SPARE_THREADS);
    threads.setName("http");
    threads.setDaemon(true);
    threads.setVirtualThreadsExecutor(Executors.newVirtualThreadPerTaskExecutor());
    Server server = new Server(threads);
    Handler.Sequence handlers = new Handler.Sequence(first);
    handlers.addHandler(new FrontHandler(routes, headers, limits));
    HeadDeadline deadline = new HeadDeadline(handlers, limits.request());
    server.setHandler(deadline);
    server.setErrorHandler(HttpEndpoint::refuse);
    server.addBean(new ConnectionBound(name, limits.connections(), server));
    try {
      for (Listener listener : listeners) {
        AbstractConnector connector = connector(server, listener, http(listener));
        connector.setIdleTimeout(limits.request().toMillis());
        connector.addBean(deadline, false);
        connector.addBean(listener, false);
        server.addConnector(connector);
      }
      server.start();
      for (Listener listener : listeners) {
        Listener socket = listener instanceof Listener.Limited limited ? limited.socket() : listener;
        if (socket instanceof Listener.Unix(Path path, Optional<String> group)) {
          setPermissions(path, group);
        }
      }
      return new HttpEndpoint(server);
    } catch (Exception failure) {
      stop(server);
      throw new IOException(name + " cannot listen: " + ListenFailure.text(failure), failure);
    }
  }

  /** Returns the listener at which a request arrived. */
  public static Listener listenerOf(Request request) {
    return request.getConnectionMetaData().getConnector().getBean(Listener.class);
  }

  /** Answers malformed requests with a short text. */
  private static boolean refuse(Request request, Response response, Callback callback) {
    Content.Sink.write(response, true, response.getStatus() + " " + HttpStatus.getMessage(response.getStatus()) + "\n",
        callback);
    return true;
  }

  private static boolean admitsUntrustedClients(Listener listener) {
    return switch (listener) {
      case Listener.Unix _, Listener.Passed _, Listener.Tls _ -> false;
      case Listener.TlsOrToken port -> port.hasTokens().getAsBoolean();
      case Listener.Limited _, Listener.Tcp _ -> true;
    };
  }

  private static HttpConnectionFactory http(Listener listener) {
    HttpConfiguration configuration = new HttpConfiguration() {
      /** Read for each new connection, as the access policy can change. */
      @Override
      public int getRequestHeaderSize() {
        return admitsUntrustedClients(listener) ? MAX_UNTRUSTED_HEAD_BYTES : MAX_HEAD_BYTES;
      }
    };
    configuration.setSendServerVersion(false);
    configuration.setSendDateHeader(true);
    // A default host for requests without one: Jetty would log an error each time, as a unix socket's path is no host name.
    configuration.setServerAuthority(new HostPort("localhost"));
    // Routes decode encoded slashes; no file is served by its path.
    configuration.setUriCompliance(UriCompliance.UNSAFE);
    // Clients check the name in the certificate. Jetty would answer a bare 400 to one that has accepted another name.
    configuration.addCustomizer(new SecureRequestCustomizer(false));
    return new EmptyHostConnection(configuration);
  }

  private static AbstractConnector connector(Server server, Listener listener, HttpConnectionFactory http) throws IOException {
    return switch (listener) {
      case Listener.Unix(Path path, var group) -> {
        Files.deleteIfExists(path);
        // Tasks mount the directory of a socket, and /run is empty after each boot.
        if (Files.notExists(path.toAbsolutePath().getParent())) {
          Files.createDirectories(path.toAbsolutePath().getParent());
        }
        UnixDomainServerConnector connector = new UnixDomainServerConnector(server, 1, 1, http);
        connector.setUnixDomainPath(path);
        connector.setAcceptQueueSize(QUEUE);
        yield connector;
      }
      case Listener.Limited limited -> connector(server, limited.socket(), http);
      case Listener.TlsOrToken(Listener.Tls(String host, int port, SSLContext trust), BooleanSupplier hasTokens) ->
          new TcpConnector(server, host, port, Optional.of(TcpConnector.tls(trust, true, hasTokens)), http);
      case Listener.Passed() -> new InheritedSocket(server, http);
      case Listener.Tls(String host, int port, SSLContext trust) ->
          new TcpConnector(server, host, port, Optional.of(TcpConnector.tls(trust, true)), http);
      case Listener.Tcp(String host, int port, Optional<SSLContext> tls) ->
          new TcpConnector(server, host, port, tls.map(context -> TcpConnector.tls(context, false)), http);
    };
  }

  private static GroupPrincipal group(Path path, String name) throws IOException {
    try {
      return path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(name);
    } catch (UserPrincipalNotFoundException missing) {
      throw new IOException("there is no group " + name);
    }
  }

  /**
   * Sets group and permissions. Until then only the owner can connect, as the system creates the file without write permission
   * for others.
   */
  private static void setPermissions(Path path, Optional<String> group) throws IOException {
    if (group.isPresent()) {
      Files.getFileAttributeView(path, PosixFileAttributeView.class).setGroup(group(path, group.get()));
    }
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
  }

  /** Returns the port of the first listener, which must be a TCP port. */
  public int port() {
    return ((ServerConnector) server.getConnectors()[0]).getLocalPort();
  }

  private static void stop(Server server) {
    try {
      if (server.getBean(InheritedSocket.class) == null) {
        server.stop();
        return;
      }
      // Closes the connectors one by one: stopping the whole server would close the passed socket.
      for (Connector connector : server.getConnectors()) {
        connector.stop();
      }
    } catch (Exception alreadyStopped) {
      // The caller wants it closed, and it is.
    }
  }

  @Override
  public void close() {
    stop(server);
  }

  /**
   * Closes connections that take too long to send a request. A client that sends its head byte by byte never hits the idle
   * timeout, and could occupy all connections.
   */
  private static final class HeadDeadline extends Handler.Wrapper implements Connection.Listener {

    private final long lookMillis;
    /** The number of running requests by connection. */
    private final Map<Connection, AtomicInteger> answering = new ConcurrentHashMap<>();

    /** @param longest time from the last response, or from the start, to the next complete head; may take twice as long */
    HeadDeadline(Handler handler, Duration longest) {
      super(handler);
      lookMillis = longest.toMillis();
    }

    @Override
    public void onOpened(Connection connection) {
      if (connection instanceof ConnectionMetaData) {
        answering.put(connection, new AtomicInteger());
        scheduleCheck(connection);
      }
    }

    @Override
    public void onClosed(Connection connection) {
      answering.remove(connection);
    }

    private void scheduleCheck(Connection connection) {
      long asked = connection.getMessagesIn();
      getServer().getBean(Scheduler.class).schedule(() -> closeIfSilent(connection, asked), lookMillis, TimeUnit.MILLISECONDS);
    }

    private void closeIfSilent(Connection connection, long askedBefore) {
      AtomicInteger underWay = answering.get(connection);
      if (underWay == null) {
        return;
      }
      if (underWay.get() == 0 && connection.getMessagesIn() == askedBefore) {
        connection.getEndPoint().close();
      } else {
        scheduleCheck(connection);
      }
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
      AtomicInteger underWay = answering.get(request.getConnectionMetaData().getConnection());
      if (underWay != null) {
        underWay.incrementAndGet();
        Request.addCompletionListener(request, failure -> underWay.decrementAndGet());
      }
      return super.handle(request, response, callback);
    }
  }

  /**
   * Limits connections: at the limit, new clients wait and idle ones are closed. This is logged at most once a minute, so that a
   * client in a loop cannot fill the disk.
   */
  private static final class ConnectionBound extends NetworkConnectionLimit {

    /** Idle timeout at the limit. */
    private static final long CROWDED_MILLIS = 2000;
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String name;
    private final int most;
    private long lastLogged = System.nanoTime() - SILENCE_NANOS;

    /** @param name of the service, for the log */
    ConnectionBound(String name, int most, Server server) {
      super(most, server);
      this.name = name;
      this.most = most;
      setEndPointIdleTimeout(CROWDED_MILLIS);
    }

    /** Only one thread calls this at a time. */
    @Override
    protected void limit() {
      super.limit();
      if (System.nanoTime() - lastLogged >= SILENCE_NANOS) {
        lastLogged = System.nanoTime();
        log.warn("{} has reached its limit of {} connections: more clients wait", name, most);
      }
    }
  }

  /** Explains why listening failed, as Java's exceptions often have no message. */
  private static final class ListenFailure {

    private ListenFailure() {}

    static String text(Throwable failure) {
      return switch (failure) {
        case UnresolvedAddressException unknown -> "the name of its host is not known";
        case DirectoryNotEmptyException directory -> directory.getFile() + " is a directory";
        case AccessDeniedException denied -> denied.getFile() + " may not be written by this user";
        case FileSystemException file -> file.getFile() + ": " + file.getReason();
        default -> failure.getCause() != null ? text(failure.getCause())
            : failure.getMessage() != null ? failure.getMessage() : failure.getClass().getSimpleName();
      };
    }
  }

  /**
   * HTTP that accepts an empty {@code Host}. HTTP allows it, Jetty does not, and docker sends it over a unix socket when it opens
   * a session for BuildKit.
   */
  private static final class EmptyHostConnection extends HttpConnectionFactory {

    private static final HttpField HERE = new HostPortHttpField("localhost");

    EmptyHostConnection(HttpConfiguration configuration) {
      super(configuration);
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
      return configure(new HttpConnection(getHttpConfiguration(), connector, endPoint) {
        @Override
        protected RequestHandler newRequestHandler() {
          return new RequestHandler() {
            @Override
            public void parsedHeader(HttpField field) {
              boolean isNameless = field.getHeader() == HttpHeader.HOST && field.getValue().isBlank();
              super.parsedHeader(isNameless ? HERE : field);
            }
          };
        }
      }, connector, endPoint);
    }
  }

  /** Accepts clients on a TCP port. TCP keep-alive detects a vanished client, such as a closed laptop, within two minutes. */
  private static final class TcpConnector extends ServerConnector {

    private static final int QUIET_SECONDS = 60;
    private static final int AGAIN_SECONDS = 15;
    private static final int TIMES = 4;

    /** @param tls empty for plain HTTP */
    TcpConnector(Server server, String host, int port, Optional<SslContextFactory.Server> tls, ConnectionFactory http) {
      super(server, null, null, null, 1, 1, tls.map(with -> AbstractConnectionFactory.getFactories(with, http))
          .orElseGet(() -> new ConnectionFactory[] {http}));
      setHost(host);
      setPort(port);
      setAcceptQueueSize(HttpEndpoint.QUEUE);
    }

    /** @param asksClients whether clients need a certificate */
    static SslContextFactory.Server tls(SSLContext context, boolean asksClients) {
      return tls(context, asksClients, () -> false);
    }

    /** @param isOptional whether the next client may show no certificate; one that it shows is verified all the same */
    static SslContextFactory.Server tls(SSLContext context, boolean asksClients, BooleanSupplier isOptional) {
      SslContextFactory.Server tls = new SslContextFactory.Server() {
        @Override
        public void customize(SSLEngine engine) {
          super.customize(engine);
          if (isOptional.getAsBoolean()) {
            engine.setWantClientAuth(true);
          }
        }
      };
      tls.setSslContext(context);
      tls.setNeedClientAuth(asksClients);
      return tls;
    }

    @Override
    protected void configure(Socket socket) {
      super.configure(socket);
      try {
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, QUIET_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, AGAIN_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, TIMES);
      } catch (IOException gone) {
        throw new UncheckedIOException(gone);
      }
    }
  }
}
