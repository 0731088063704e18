package io.swarmd.network.rules;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The wanted state of an nftables table.
 *
 * @param family {@code ip}, {@code ip6} or {@code inet}
 * @param dispatches by name
 * @param chains by name
 */
public record RuleTable(String family, String name, Map<String, Dispatch> dispatches, Map<String, Chain> chains) {

  public RuleTable {
    dispatches = Map.copyOf(dispatches);
    chains = Map.copyOf(chains);
  }

  /** Returns this table merged with others. */
  public RuleTable with(Collection<RuleTable> parts) {
    Map<String, Chain> together = new HashMap<>(chains);
    Map<String, Map<String, String>> elements = new HashMap<>();
    Map<String, String> types = new HashMap<>();
    Stream.concat(Stream.of(this), parts.stream()).forEach(part -> {
      together.putAll(part.chains);
      part.dispatches.forEach((map, dispatch) -> {
        types.put(map, dispatch.type());
        elements.computeIfAbsent(map, any -> new HashMap<>()).putAll(dispatch.chains());
      });
    });
    Map<String, Dispatch> whole = new HashMap<>();
    types.forEach((map, type) -> whole.put(map, new Dispatch(type, elements.get(map))));
    return new RuleTable(family, name, whole, together);
  }

  /** Returns the commands that replace the table, if it exists, in one transaction. */
  public String replacing() {
    return deleting(family, name) + new RuleChange(new RuleTable(family, name, Map.of(), Map.of()), this).text();
  }

  /** Returns the commands that delete a table, if it exists. */
  public static String deleting(String family, String name) {
    return "table " + family + " " + name + "\ndelete table " + family + " " + name + "\n";
  }

  /** Returns the commands that turn an earlier state of this table into this one, or an empty string when nothing changed. */
  public String changeFrom(RuleTable before) {
    return new RuleChange(before, this).text();
  }

  /** Returns the family and name, as used in nft commands. */
  String at() {
    return family + " " + name;
  }

  static <V> Map<String, V> sorted(Map<String, V> map) {
    return new TreeMap<>(map);
  }

  /**
   * The nft commands that turn one state of a table into another. Chains are created first, then the references to them, and
   * unused chains are deleted last. The length depends on the change, not on the size of the table.
   */
  private record RuleChange(RuleTable before, RuleTable after) {

    String text() {
      StringBuilder text = new StringBuilder();
      createMissing(text);
      RuleTable.sorted(after.chains()).forEach((name, chain) -> rewrite(name, chain, text));
      RuleTable.sorted(after.dispatches()).forEach((name, dispatch) -> redirect(name, dispatch, text));
      removeUnused(text);
      return text.toString();
    }

    private void createMissing(StringBuilder text) {
      StringBuilder made = new StringBuilder();
      RuleTable.sorted(after.chains()).forEach((name, chain) -> {
        if (!before.chains().containsKey(name)) {
          made.append("  chain ").append(name).append(" {")
              .append(chain.hook().map(hook -> " " + hook + ";").orElse("")).append(" }\n");
        }
      });
      RuleTable.sorted(after.dispatches()).forEach((name, dispatch) -> {
        if (!before.dispatches().containsKey(name)) {
          made.append("  map ").append(name).append(" { type ").append(dispatch.type()).append(" : verdict; }\n");
        }
      });
      if (!made.isEmpty()) {
        text.append("table ").append(after.at()).append(" {\n").append(made).append("}\n");
      }
    }

    private void rewrite(String name, Chain chain, StringBuilder text) {
      Chain old = before.chains().get(name);
      if (chain.equals(old)) {
        return;
      }
      if (old != null) {
        text.append("flush chain ").append(after.at()).append(' ').append(name).append('\n');
      }
      chain.rules().forEach(rule ->
          text.append("add rule ").append(after.at()).append(' ').append(name).append(' ').append(rule).append('\n'));
    }

    private void redirect(String name, Dispatch dispatch, StringBuilder text) {
      Map<String, String> old = before.dispatches().containsKey(name)
          ? before.dispatches().get(name).chains() : Map.of();
      RuleTable.sorted(old).forEach((key, chain) -> {
        if (!chain.equals(dispatch.chains().get(key))) {
          element("delete", name, key, text);
        }
      });
      RuleTable.sorted(dispatch.chains()).forEach((key, chain) -> {
        if (!chain.equals(old.get(key))) {
          element("add", name, key + " : goto " + chain, text);
        }
      });
    }

    private void element(String verb, String map, String element, StringBuilder text) {
      text.append(verb).append(" element ").append(after.at()).append(' ').append(map)
          .append(" { ").append(element).append(" }\n");
    }

    private void removeUnused(StringBuilder text) {
      RuleTable.sorted(before.dispatches()).forEach((name, dispatch) -> {
        if (!after.dispatches().containsKey(name)) {
          text.append("delete map ").append(after.at()).append(' ').append(name).append('\n');
        }
      });
      RuleTable.sorted(before.chains()).forEach((name, chain) -> {
        if (!after.chains().containsKey(name)) {
          text.append("flush chain ").append(after.at()).append(' ').append(name).append('\n')
              .append("delete chain ").append(after.at()).append(' ').append(name).append('\n');
        }
      });
    }
  }
}
