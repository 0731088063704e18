package io.swarmd.network.rules;

import io.swarmd.model.address.IpAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A summary of a table: its addresses and the number of its chains and rules. It compares a written table with the listing of
 * nft, whose syntax differs too much for a direct comparison. Practically every change by another program alters the summary.
 */
public record Listing(Map<IpAddress, Long> addresses, long chains, long rules) {

  private static final Pattern LISTED_ADDRESS = Pattern.compile("\"([0-9a-f:.]+)\"");
  private static final Pattern LISTED_CHAIN = Pattern.compile("\\{\"chain\": *\\{");
  private static final Pattern LISTED_RULE = Pattern.compile("\\{\"rule\": *\\{");
  /** The listing shows the prefix length of a subnet separately from its address. */
  private static final Pattern BETWEEN_WORDS = Pattern.compile("(/\\d+)?[ ,{}]+|/\\d+$");

  /** Returns whether the kernel's table matches the written one. */
  public static boolean matchesTable(RuleTable written, String listed) {
    return of(written).equals(of(listed));
  }

  /** Returns whether the kernel's table has as many chains and rules as the written one. Ignores map entries. */
  public static boolean matchesChains(RuleTable written, String listed) {
    Listing wanted = of(written);
    Listing there = of(listed);
    return wanted.chains == there.chains && wanted.rules == there.rules;
  }

  /** Counts the rules in a listing of nft. */
  public static long rulesIn(String listed) {
    return LISTED_RULE.matcher(listed).results().count();
  }

  private static Listing of(RuleTable table) {
    Stream<String> words = Stream.concat(
        table.dispatches().values().stream().flatMap(dispatch -> dispatch.chains().keySet().stream()),
        table.chains().values().stream().flatMap(chain -> chain.rules().stream()).flatMap(BETWEEN_WORDS::splitAsStream));
    return new Listing(addresses(words), table.chains().size(),
        table.chains().values().stream().mapToLong(chain -> chain.rules().size()).sum());
  }

  private static Listing of(String listed) {
    return new Listing(addresses(LISTED_ADDRESS.matcher(listed).results().map(found -> found.group(1))),
        LISTED_CHAIN.matcher(listed).results().count(), rulesIn(listed));
  }

  private static Map<IpAddress, Long> addresses(Stream<String> words) {
    return words.map(IpAddress::parse).flatMap(Optional::stream)
        .collect(Collectors.groupingBy(address -> address, HashMap::new, Collectors.counting()));
  }
}
