package io.swarmd.agent.network;

/** What the firewall of a container runtime does for one of its bridges. The node repeats it in its own rules. */
public enum BridgePolicy {
  /** Unknown, or changed by options of the network. The node adds nothing. */
  CUSTOM,
  /** Outbound connections are masqueraded, and only published ports lead in. */
  NAT,
  /** Like {@link #NAT}, and its containers do not reach each other. */
  ISOLATED
}
