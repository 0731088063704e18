package io.swarmd.swarmctl.connection;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A machine that the system's {@code ssh} logs in to. What is left out comes from the user's ssh configuration.
 *
 * @param user empty if not given
 * @param host a name, an alias, or an address without brackets
 */
public record SshTarget(String user, String host, OptionalInt port) {

  public static final String SCHEME = "ssh://";
  private static final int MAX_PORT = 65_535;
  /** No part begins with a dash, which ssh would take for an option, or has characters that a ProxyCommand's shell expands. */
  private static final Pattern FORM = Pattern.compile("(?:ssh://)?(?:(?<user>\\w[\\w.@+-]*)@)?"
      + "(?:(?<host>\\w[\\w.-]*|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?|(?<bare>(?:\\p{XDigit}*:){2,7}[\\p{XDigit}.]*))/?");

  /**
   * Reads {@code [ssh://][USER@]HOST[:PORT]}. An IPv6 address needs brackets if a port follows.
   *
   * @throws IllegalArgumentException with a message for users
   */
  public static SshTarget parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      String withoutPassword = text.replaceFirst("^((?:ssh://)?+[^:@]*):.*@", "$1:...@");
      throw new IllegalArgumentException("\"" + withoutPassword + "\" is not an ssh address: write [USER@]HOST[:PORT]");
    }
    OptionalInt port = parts.group("port") == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(parts.group("port")));
    if (port.isPresent() && (port.getAsInt() == 0 || port.getAsInt() > MAX_PORT)) {
      throw new IllegalArgumentException("\"" + text + "\" is not an ssh address: the port must be from 1 to " + MAX_PORT);
    }
    String host = Objects.requireNonNullElse(parts.group("host"), parts.group("bare"));
    return new SshTarget(Objects.requireNonNullElse(parts.group("user"), ""), host.replace("[", "").replace("]", ""), port);
  }

  /** The address as {@code docker --host} takes it. */
  public String url() {
    return SCHEME + (user.isEmpty() ? "" : user + "@") + (host.contains(":") ? "[" + host + "]" : host)
        + (port.isPresent() ? ":" + port.getAsInt() : "");
  }

  /**
   * The command line, which begins with {@code ssh}.
   *
   * @param remoteCommand for the user's shell on that machine
   */
  public List<String> command(List<String> sshOptions, String remoteCommand) {
    List<String> command = new ArrayList<>(List.of("ssh"));
    command.addAll(sshOptions);
    if (!user.isEmpty()) {
      command.addAll(List.of("-l", user));
    }
    port.ifPresent(number -> command.addAll(List.of("-p", Integer.toString(number))));
    command.addAll(List.of("--", host, remoteCommand));
    return List.copyOf(command);
  }
}
