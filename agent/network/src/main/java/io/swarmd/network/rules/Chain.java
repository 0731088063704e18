package io.swarmd.network.rules;

import java.util.List;
import java.util.Optional;

/**
 * An nftables chain: rules that are applied in order.
 *
 * @param hook the hook and priority, such as {@code type nat hook output priority -100}; empty for a chain that other chains
 *     jump to
 */
public record Chain(Optional<String> hook, List<String> rules) {

  public Chain {
    rules = List.copyOf(rules);
  }

  /** Returns a chain that other chains jump to. */
  public static Chain of(String... rules) {
    return new Chain(Optional.empty(), List.of(rules));
  }

  /** Returns a base chain, which packets enter at a hook. */
  public static Chain at(String hook, String... rules) {
    return new Chain(Optional.of(hook), List.of(rules));
  }
}
