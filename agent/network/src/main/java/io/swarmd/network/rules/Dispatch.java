package io.swarmd.network.rules;

import java.util.Map;

/**
 * An nftables verdict map. It finds a packet's chain with one lookup, whatever the number of chains.
 *
 * @param type the type of the keys, such as {@code ipv4_addr}
 * @param chains by key
 */
public record Dispatch(String type, Map<String, String> chains) {

  public Dispatch {
    chains = Map.copyOf(chains);
  }
}
