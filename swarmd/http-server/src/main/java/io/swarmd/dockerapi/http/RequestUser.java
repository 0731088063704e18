package io.swarmd.dockerapi.http;

import io.grpc.Context;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.LoginCertificate;
import io.swarmd.proto.CallingUser;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import jdk.net.ExtendedSocketOptions;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/**
 * The user of a request (docs/reference/teams/docker-api.md, 4.1). An early handler identifies the user and {@linkplain #set
 * sets} it. Routes and their streams then see it as {@link CallingUser#current()}, where {@code Managers.forUsers()} reads it.
 */
public final class RequestUser {

  private static final String ATTRIBUTE = RequestUser.class.getName();

  private RequestUser() {}

  public static void set(Request request, User user) {
    request.setAttribute(ATTRIBUTE, user);
  }

  /** Returns {@link CallingUser#UNKNOWN} unless a handler has set the user. */
  public static User of(Request request) {
    return request.getAttribute(ATTRIBUTE) instanceof User user ? user : CallingUser.UNKNOWN;
  }

  /** A possibly blocking action on behalf of a user. */
  public interface Work<T> {

    T run() throws IOException;
  }

  /** Runs work on this thread with the request's user as {@link CallingUser#current()}. */
  public static <T> T runAs(Request request, Work<T> work) throws IOException {
    Context context = Context.current().withValue(CallingUser.KEY, of(request));
    Context before = context.attach();
    try {
      return work.run();
    } finally {
      context.detach(before);
    }
  }

  /**
   * Returns the connection's peer: the subject of the verified client certificate, or the local user with only the primary group
   * ({@link MachineUsers#withAllGroups}). Empty for a TCP client with no certificate or with a login certificate, which only the
   * leader can verify.
   */
  public static Optional<User> ofConnection(Request request) {
    List<X509Certificate> chain = certificates(request);
    if (!chain.isEmpty()) {
      return LoginCertificate.isClaimed(chain.getFirst()) ? Optional.empty()
          : Optional.of(ofCertificate(chain).toBuilder().setAddress(address(request)).build());
    }
    try {
      return endPoint(request).getTransport() instanceof SocketChannel socket
          && socket.supportedOptions().contains(ExtendedSocketOptions.SO_PEERCRED)
          ? Optional.of(MachineUsers.of(socket.getOption(ExtendedSocketOptions.SO_PEERCRED))) : Optional.empty();
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /** Returns the client's verified chain, leaf first; empty if it presented none. */
  public static List<X509Certificate> certificates(Request request) {
    EndPoint.SslSessionData tls = endPoint(request).getSslSessionData();
    return tls == null || tls.peerCertificates() == null ? List.of() : List.of(tls.peerCertificates());
  }

  /** Returns when the client's certificate expires; empty if it presented none. */
  public static Optional<Instant> certificateExpiry(Request request) {
    return certificates(request).stream().findFirst().map(own -> own.getNotAfter().toInstant());
  }

  /** The CN is the user, and each OU is a group. If there are several CNs, the most specific is used. */
  static User ofCertificate(List<X509Certificate> chain) {
    User.Builder user = User.newBuilder().setWay(User.Way.CERTIFICATE);
    try {
      for (Rdn part : new LdapName(chain.getFirst().getSubjectX500Principal().getName()).getRdns()) {
        Attribute name = part.toAttributes().get("CN");
        if (name != null && name.get() instanceof String text) {
          user.setName(text);
        }
        // Go puts all OUs into one RDN.
        Attribute units = part.toAttributes().get("OU");
        for (int index = 0; units != null && index < units.size(); index++) {
          if (units.get(index) instanceof String text) {
            user.addGroups("ou:" + text);
          }
        }
      }
      return user.build();
    } catch (NamingException unreadable) {
      return CallingUser.UNKNOWN;
    }
  }

  /** Returns the client's IP address; empty on a unix socket. */
  public static String address(Request request) {
    return request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress tcp
        ? tcp.getAddress().getHostAddress() : "";
  }

  private static EndPoint endPoint(Request request) {
    return request.getConnectionMetaData().getConnection().getEndPoint();
  }
}
