package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.PolicyRule;
import java.util.List;
import java.util.stream.Stream;

/** Policy routing rules. */
final class PolicyRules {

  private static final int HEADER_BYTES = 12;
  private static final int NEW = 32;
  private static final int DELETE = 33;
  private static final int GET = 34;
  private static final int FRA_IIFNAME = 3;
  private static final int FRA_PRIORITY = 6;
  private static final int FRA_FWMARK = 10;
  private static final int FRA_TABLE = 15;
  private static final int FRA_FWMASK = 16;
  private static final int FRA_PROTOCOL = 21;
  private static final byte KERNEL = 2;
  private static final int TO_TABLE = 1;

  private PolicyRules() {}

  /** Returns the rules that match a mark and an incoming interface. */
  static List<PolicyRule> all(NetlinkSocket socket, boolean ipv6) {
    return socket.dump(header(GET, Message.DUMP, ipv6), (data, found) -> {
      Attributes attributes = new Attributes(data.body(), HEADER_BYTES);
      boolean chooses = data.body().get(0) == Family.of(ipv6) && data.body().get(7) == TO_TABLE;
      if (chooses && attributes.has(FRA_IIFNAME) && attributes.has(FRA_FWMASK)) {
        found.accept(new PolicyRule(ipv6, attributes.integer(FRA_PRIORITY), attributes.text(FRA_IIFNAME).orElseThrow(),
            attributes.integer(FRA_FWMARK), attributes.integer(FRA_FWMASK), attributes.integer(FRA_TABLE)));
      }
    });
  }

  /**
   * Returns the requests to add a rule. Existing rules that differ only in their table contradict it, and are removed after it is
   * added.
   */
  static List<Request> put(PolicyRule rule, Lookup lookup) {
    // systemd-networkd deletes all rules that it does not know, except those of the kernel.
    Stream<Request> put = lookup.rules().contains(rule) ? Stream.of() : Stream.of(Request.of(
        message(NEW, Message.ACKNOWLEDGE | Message.CREATE | Message.EXCLUSIVE, rule).attribute(FRA_PROTOCOL, new byte[] {KERNEL}),
        Errno.EEXIST));
    Stream<Request> others = lookup.rules().stream()
        .filter(other -> other.table() != rule.table() && withTable(other, rule.table()).equals(rule))
        .flatMap(other -> remove(other).stream());
    return Stream.concat(put, others).toList();
  }

  static List<Request> remove(PolicyRule rule) {
    return List.of(Request.of(message(DELETE, Message.ACKNOWLEDGE, rule), Errno.ENOENT));
  }

  private static PolicyRule withTable(PolicyRule rule, int table) {
    return new PolicyRule(rule.ipv6(), rule.priority(), rule.incomingLink(), rule.mark(), rule.mask(), table);
  }

  private static Message message(int type, int flags, PolicyRule rule) {
    return header(type, flags, rule.ipv6())
        .attribute(FRA_PRIORITY, rule.priority())
        .attribute(FRA_IIFNAME, rule.incomingLink())
        .attribute(FRA_FWMARK, rule.mark())
        .attribute(FRA_FWMASK, rule.mask())
        .attribute(FRA_TABLE, rule.table());
  }

  private static Message header(int type, int flags, boolean ipv6) {
    return new Message(type, flags).bytes(Family.of(ipv6), 0, 0, 0, 0, 0, 0, TO_TABLE).integers(0);
  }
}
