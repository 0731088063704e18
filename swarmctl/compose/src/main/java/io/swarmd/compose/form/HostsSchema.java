package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Host names with their addresses: {@code name=address} or {@code name:address} in a list, or a map. */
final class HostsSchema extends Schema {

  private static final String EXAMPLE = ": write it as \"name=10.0.0.1\"";

  @Override
  protected Value read(Value written, Attribute at) {
    List<Value> hosts = new ArrayList<>();
    switch (written) {
      case Fields map -> new TreeMap<>(map.fields()).forEach((host, addresses) -> {
        for (Value address : addresses instanceof Items list ? list.items() : List.of(addresses)) {
          add(hosts, host, Value.text(Value.plain(address)), address.place(), at);
        }
      });
      case Items list -> {
        for (Value item : list.items()) {
          String text = item instanceof Scalar scalar ? Value.text(scalar.content()) : "";
          int sign = text.indexOf('=') >= 0 ? text.indexOf('=') : text.indexOf(':');
          if (sign < 0) {
            at.error(item.place(), "has \"" + text + "\", which lacks an address" + EXAMPLE);
          } else {
            for (String address : text.substring(sign + 1).split(",")) {
              add(hosts, text.substring(0, sign), address, item.place(), at);
            }
          }
        }
      }
      default -> {
        at.error(written.place(), "must be a list" + EXAMPLE);
        return null;
      }
    }
    return new Items(hosts, written.place());
  }

  private static void add(List<Value> hosts, String host, String address, Place place, Attribute at) {
    if (host.isEmpty() || host.indexOf(':') >= 0 || host.indexOf('=') >= 0) {
      at.error(place, "has \"" + host + "\" where a host name is expected" + EXAMPLE);
    }
    boolean inBrackets = address.length() > 2 && address.startsWith("[") && address.endsWith("]");
    hosts.add(Value.text(host + "=" + (inBrackets ? address.substring(1, address.length() - 1) : address), place));
  }

  @Override
  protected Value merge(Value earlier, Value later) {
    List<Value> both = new ArrayList<>(((Items) earlier).items());
    both.addAll(((Items) later).items());
    return new Items(both, later.place());
  }

  /** Removes duplicate addresses, and keeps the order of the files. */
  @Override
  protected Value complete(Value merged, Attribute at) {
    Set<Object> seen = new HashSet<>();
    List<Value> hosts = ((Items) merged).items().stream().filter(host -> seen.add(Value.plain(host))).toList();
    return hosts.isEmpty() ? null : new Items(hosts, merged.place());
  }
}
