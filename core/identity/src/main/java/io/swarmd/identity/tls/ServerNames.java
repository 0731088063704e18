package io.swarmd.identity.tls;

/**
 * The server names (SNI) that clients send in their handshakes. SwarmKit's command line sends the path of the control socket
 * (docs/reference/control/api.md, 1.2), for which Java aborts the handshake.
 */
public final class ServerNames {

  private static final String IGNORED_BY_SERVERS = "jdk.tls.server.disableExtensions";

  private ServerNames() {}

  /**
   * Makes all servers of this process ignore them. Only for a program without other servers; call it before the first handshake,
   * because Java reads the property only once.
   */
  public static void ignore() {
    if (System.getProperty(IGNORED_BY_SERVERS) == null) {
      System.setProperty(IGNORED_BY_SERVERS, "server_name");
    }
  }
}
