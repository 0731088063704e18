package io.swarmd.network.kernel;

/** A kernel notification that some program deleted or disabled one of swarmd's objects. */
public sealed interface Deletion {

  /** An interface was deleted, set down or taken from its bridge, or it lost an address or a route. */
  record OfLink(String name) implements Deletion {}

  /** Packet rules were deleted, or a firewall has changed what is forwarded or denied. */
  record OfPacketRules() implements Deletion {}

  /** A routing rule was deleted, forwarding was switched off, or reports were lost. */
  record Other() implements Deletion {}
}
