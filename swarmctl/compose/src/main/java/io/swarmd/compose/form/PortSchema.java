package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/** Published ports: {@code [IP:][PUBLISHED:]TARGET[/PROTOCOL]}, also with ranges, or an object. */
final class PortSchema {

  private static final Pattern IP = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*(%\\w+)?");
  private static final String EXAMPLE = ": write it as \"8080:80\"";

  private PortSchema() {}

  static Schema schema() {
    return ListSchema.of(new ObjectSchema()
        .with("name", ScalarSchema.TEXT)
        .with("mode", ScalarSchema.TEXT)
        .with("host_ip", ScalarSchema.TEXT)
        .with("target", ScalarSchema.INTEGER)
        .with("published", ScalarSchema.TEXT_OR_NUMBER)
        .with("protocol", ScalarSchema.TEXT)
        .with("app_protocol", ScalarSchema.TEXT)
        .orShort(PortSchema::read)
        .required("target", "target: 80")
        .byDefault("mode", "ingress")
        .byDefault("protocol", "tcp")
        .rule(PortSchema::check)).uniqueBy(PortSchema::key);
  }

  private static String key(Value port) {
    return port instanceof Fields fields ? text(fields, "host_ip", "0.0.0.0") + ":" + text(fields, "published", "") + ":"
        + text(fields, "target", "") + "/" + text(fields, "protocol", "tcp") : "";
  }

  private static String text(Fields port, String name, String absent) {
    return port.get(name) instanceof Scalar(Object content, Place _) ? String.valueOf(content) : absent;
  }

  private static Fields check(Fields port, Attribute at) {
    String ip = text(port, "host_ip", "");
    if (!ip.isEmpty() && !IP.matcher(ip).matches()) {
      at.child("host_ip").error(port.get("host_ip").place(), "must be an IP address, not \"" + ip + "\"");
    }
    return port;
  }

  private record Range(int first, int last) {

    static Range parse(String text) {
      String[] ends = text.split("-", 2);
      try {
        Range range = new Range(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]));
        if (range.first < 0 || range.last > 65535 || range.last < range.first) {
          throw new IllegalArgumentException("has the ports " + text + ", which are not between 0 and 65535" + EXAMPLE);
        }
        return range;
      } catch (NumberFormatException failure) {
        throw new IllegalArgumentException("has \"" + text + "\" where a port is expected" + EXAMPLE, failure);
      }
    }

    int count() {
      return last - first + 1;
    }

    @Override
    public String toString() {
      return first == last ? String.valueOf(first) : first + "-" + last;
    }
  }

  private static Value read(Scalar written, Attribute at) {
    try {
      return new Items(read(Value.text(written.content()), written.place()), written.place());
    } catch (IllegalArgumentException failure) {
      at.error(written.place(), failure.getMessage());
      return null;
    }
  }

  private static List<Value> read(String text, Place place) {
    int slash = text.lastIndexOf('/');
    String protocol = slash < 0 ? "tcp" : text.substring(slash + 1).toLowerCase(Locale.ROOT);
    if (!List.of("tcp", "udp", "sctp").contains(protocol)) {
      throw new IllegalArgumentException("has the protocol \"" + protocol + "\": write tcp, udp or sctp");
    }
    String addresses = slash < 0 ? text : text.substring(0, slash);
    int target = addresses.lastIndexOf(':');
    int published = addresses.lastIndexOf(':', Math.max(0, target) - 1);
    String ip = published < 0 ? "" : addresses.substring(0, published);
    if (ip.startsWith("[") && ip.endsWith("]")) {
      ip = ip.substring(1, ip.length() - 1);
    }
    if (!ip.isEmpty() && !IP.matcher(ip).matches()) {
      throw new IllegalArgumentException("has \"" + ip + "\" where an IP address is expected: write it as \"127.0.0.1:8080:80\"");
    }
    Range inside = Range.parse(addresses.substring(target + 1));
    String outsideText = target < 0 ? "" : addresses.substring(published + 1, target);
    Range outside = outsideText.isEmpty() ? null : Range.parse(outsideText);
    if (outside != null && outside.count() != inside.count() && inside.count() > 1) {
      throw new IllegalArgumentException("publishes " + inside.count() + " ports on " + outside.count()
          + ": write ranges of the same length");
    }
    List<Value> ports = new ArrayList<>();
    for (int i = 0; i < inside.count(); i++) {
      SequencedMap<String, Value> port = new LinkedHashMap<>();
      port.put("mode", Value.text("ingress", place));
      if (!ip.isEmpty()) {
        port.put("host_ip", Value.text(ip, place));
      }
      port.put("target", new Scalar((long) inside.first + i, place));
      if (outside != null) {
        port.put("published", Value.text(inside.count() == 1 ? outside.toString() : String.valueOf(outside.first + i), place));
      }
      port.put("protocol", Value.text(protocol, place));
      ports.add(new Fields(port, place));
    }
    return ports;
  }
}
