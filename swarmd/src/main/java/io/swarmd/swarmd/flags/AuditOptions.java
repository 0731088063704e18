package io.swarmd.swarmd.flags;

import io.swarmd.swarmd.audit.SyslogAddress;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Flags for the audit log. */
public final class AuditOptions {

  @Option(names = "--audit-syslog", paramLabel = "ADDRESS",
      description =
      "Syslog server that also receives this manager's audit log: udp://HOST[:PORT], tcp://HOST[:PORT] or unix:///dev/log")
  String syslog = "";

  /**
   * @param host this machine's name
   * @throws InvalidOption if the address cannot be read
   */
  public Optional<SyslogAddress> syslog(String host) {
    try {
      return syslog.isEmpty() ? Optional.empty() : Optional.of(SyslogAddress.parse(syslog, host));
    } catch (IllegalArgumentException wrong) {
      throw new InvalidOption("--audit-syslog: " + wrong.getMessage());
    }
  }
}
