package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.MapEntry.ToChain;
import io.swarmd.network.kernel.MapEntry.ToTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Simulates the part of nft's language that this module uses: one command per line, all in one transaction. Its listing resembles
 * that of nft.
 */
final class FakeFilter {

  private static final int NO_ENTRY = 2;
  private static final Pattern COMMAND = Pattern.compile(
      "(add|delete|flush) (table|chain|map|rule|element) (ip6? \\S+) ?(\\S*) ?(.*)"
          + "|table (ip6? \\S+)( \\{)?|  (chain|map) (\\S+) \\{.*|}");
  private static final Pattern ADDRESS = Pattern.compile(
      "(?<![\\w.:])(\\d+\\.\\d+\\.\\d+\\.\\d+|[0-9a-f]*:[0-9a-f:]+)(?![\\w.:])");

  /** Rules by chain, and elements by map, each starting with its key. */
  private record Table(Map<String, List<String>> chains, Map<String, Map<String, String>> maps) {

    Table copy() {
      Map<String, List<String>> rules = new TreeMap<>();
      chains.forEach((name, list) -> rules.put(name, new ArrayList<>(list)));
      Map<String, Map<String, String>> elements = new TreeMap<>();
      maps.forEach((name, map) -> elements.put(name, new TreeMap<>(map)));
      return new Table(rules, elements);
    }
  }

  private final List<String> texts = new ArrayList<>();
  private Map<String, Table> tables = new TreeMap<>();

  List<String> texts() {
    return List.copyOf(texts);
  }

  void run(String text) {
    Map<String, Table> before = new TreeMap<>();
    tables.forEach((name, table) -> before.put(name, table.copy()));
    try {
      String open = "";
      for (String line : text.lines().toList()) {
        Matcher command = COMMAND.matcher(line);
        if (!command.matches()) {
          throw new KernelException("syntax error: " + line, 0);
        }
        if (command.group(6) != null) {
          open = command.group(6);
          tables.computeIfAbsent(open, name -> new Table(new TreeMap<>(), new TreeMap<>()));
        } else if (command.group(8) != null) {
          declare(tables.get(open), command.group(8), command.group(9));
        } else if (command.group(1) != null) {
          run(line, command);
        }
      }
      texts.add(text);
    } catch (KernelException refusal) {
      tables = before;
      throw refusal;
    }
  }

  private static void declare(Table table, String kind, String name) {
    if (kind.equals("chain")) {
      table.chains().putIfAbsent(name, new ArrayList<>());
    } else {
      table.maps().putIfAbsent(name, new TreeMap<>());
    }
  }

  private void run(String line, Matcher command) {
    Table table = requirePresent(tables, command.group(3), line);
    String name = command.group(4);
    String rest = command.group(5);
    switch (command.group(1) + " " + command.group(2)) {
      case "delete table" -> tables.remove(command.group(3));
      case "flush chain" -> requirePresent(table.chains(), name, line).clear();
      case "delete chain" -> {
        boolean isUsed = table.maps().values().stream().anyMatch(map -> map.containsValue("goto " + name));
        if (isUsed || !requirePresent(table.chains(), name, line).isEmpty()) {
          throw new KernelException("Device or resource busy: " + line, 16);
        }
        table.chains().remove(name);
      }
      case "delete map" -> table.maps().remove(name);
      case "add rule" -> requirePresent(table.chains(), name, line).add(rest);
      case "add element" -> {
        String[] entry = rest.substring(2, rest.length() - 2).split(" : ");
        requirePresent(table.chains(), entry[1].substring("goto ".length()), line);
        requirePresent(table.maps(), name, line).put(entry[0], entry[1]);
      }
      case "delete element" -> {
        requirePresent(requirePresent(table.maps(), name, line), rest.substring(2, rest.length() - 2), line);
        table.maps().get(name).remove(rest.substring(2, rest.length() - 2));
      }
      default -> throw new KernelException("syntax error: " + line, 0);
    }
  }

  /** Changes map entries directly, without nft commands. */
  void change(String name, List<MapEntry> removed, List<MapEntry> put) {
    Table table = requirePresent(tables, name, name).copy();
    removed.forEach(entry -> requirePresent(requirePresent(table.maps(), entry.map(), name), key(entry), entry.toString()));
    removed.forEach(entry -> table.maps().get(entry.map()).remove(key(entry)));
    put.forEach(entry -> {
      if (entry instanceof ToChain on) {
        requirePresent(table.chains(), on.chain(), name);
      }
      requirePresent(table.maps(), entry.map(), name).put(key(entry), value(entry));
    });
    tables.put(name, table);
  }

  private static String key(MapEntry entry) {
    return entry instanceof ToTarget to ? entry.address() + " . " + to.number() : entry.address().toString();
  }

  private static String value(MapEntry entry) {
    return switch (entry) {
      case ToTarget to -> to.target().toString();
      case ToChain on -> "goto " + on.chain();
    };
  }

  Set<MapEntry> entries(String name, String map) {
    return !tables.containsKey(name) ? Set.of() : tables.get(name).maps().getOrDefault(map, Map.of()).entrySet().stream()
        .map(entry -> entry(map, entry.getKey().split(" . "), entry.getValue())).collect(Collectors.toSet());
  }

  private static MapEntry entry(String map, String[] key, String value) {
    IpAddress address = IpAddress.parse(key[0]).orElseThrow();
    return key.length == 1 ? new ToChain(map, address, value.substring("goto ".length()))
        : new ToTarget(map, address, Integer.parseInt(key[1]), IpAddress.parse(value).orElseThrow());
  }

  private static <V> V requirePresent(Map<String, V> all, String name, String line) {
    V found = all.get(name);
    if (found == null) {
      throw new KernelException("No such file or directory: " + line, NO_ENTRY);
    }
    return found;
  }

  /** Returns chains, rules and addresses in nft's JSON format, without other details. */
  String list(String name) {
    Table table = tables.get(name);
    if (table == null) {
      return "";
    }
    List<String> entries = new ArrayList<>();
    table.maps().forEach((map, elements) -> entries.add("{\"map\": {\"name\": \"" + map + "\", \"elem\": ["
        + elements.entrySet().stream().map(entry -> "[\"" + entry.getKey() + "\", \"" + entry.getValue() + "\"]")
        .collect(Collectors.joining(", ")) + "]}}"));
    table.chains().forEach((chain, rules) -> {
      entries.add("{\"chain\": {\"name\": \"" + chain + "\"}}");
      rules.forEach(rule -> entries.add("{\"rule\": {\"chain\": \"" + chain + "\", \"expr\": ["
          + ADDRESS.matcher(rule).results().map(found -> "\"" + found.group(1) + "\"").collect(Collectors.joining(", "))
          + "]}}"));
    });
    return "{\"nftables\": [" + String.join(", ", entries) + "]}";
  }
}
