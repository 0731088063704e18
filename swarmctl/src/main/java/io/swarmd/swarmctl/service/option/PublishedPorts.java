package io.swarmd.swarmctl.service.option;

import io.swarmd.api.PortConfig;
import io.swarmd.model.text.CommaSeparated;
import io.swarmd.swarmctl.text.Pairs;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Parses docker's {@code --publish}: {@code 8080:80/tcp}, also with ranges, or named fields. */
final class PublishedPorts {

  private static final int MAX = 65_535;
  private static final Pattern RANGE = Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?");

  private record Range(int first, int last) {

    int size() {
      return last - first + 1;
    }
  }

  private PublishedPorts() {}

  /** @throws IllegalArgumentException for invalid ports */
  static List<PortConfig> parse(String text) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("no port specified");
    }
    return text.indexOf('=') < 0 ? brief(text) : List.of(named(text));
  }

  private static List<PortConfig> brief(String text) {
    String[] parts = text.split("/", 2);
    PortConfig.Protocol protocol = parts.length == 1 ? PortConfig.Protocol.TCP : known(parts[1]);
    int colon = parts[0].lastIndexOf(':');
    if (colon != parts[0].indexOf(':')) {
      throw new IllegalArgumentException("hostip is not supported");
    }
    Range targets = range("containerPort", parts[0].substring(colon + 1));
    if (colon <= 0) {
      return IntStream.rangeClosed(targets.first, targets.last).mapToObj(port -> port(port, 0, protocol)).toList();
    }
    Range published = range("hostPort", parts[0].substring(0, colon));
    if (targets.size() != published.size() && targets.size() > 1) {
      throw new IllegalArgumentException("invalid ranges specified for container and host ports: "
          + parts[0].substring(colon + 1) + " and " + parts[0].substring(0, colon));
    }
    return IntStream.range(0, published.size())
        .mapToObj(i -> port(targets.first + Math.min(i, targets.size() - 1), published.first + i, protocol)).toList();
  }

  private static PortConfig port(int target, int published, PortConfig.Protocol protocol) {
    return PortConfig.newBuilder().setTargetPort(target).setPublishedPort(published).setProtocol(protocol).build();
  }

  private static Range range(String part, String text) {
    Matcher range = RANGE.matcher(text);
    if (range.matches()) {
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      if (first <= last && last <= MAX) {
        return new Range(first, last);
      }
    }
    throw new IllegalArgumentException("invalid " + part + ": " + text);
  }

  /** Parses a protocol's name in any case; empty for an unknown one. */
  static Optional<PortConfig.Protocol> protocol(String name) {
    return Arrays.stream(PortConfig.Protocol.values())
        .filter(protocol -> protocol != PortConfig.Protocol.UNRECOGNIZED && protocol.name().equalsIgnoreCase(name))
        .findFirst();
  }

  private static PortConfig.Protocol known(String protocol) {
    return protocol(protocol).orElseThrow(
        () -> new IllegalArgumentException("invalid proto: " + protocol + " (must be tcp, udp or sctp)"));
  }

  private static PortConfig named(String text) {
    PortConfig.Builder port = PortConfig.newBuilder();
    for (String field : CommaSeparated.parse(text)) {
      Map.Entry<String, String> pair = Pairs.strict(field);
      switch (pair.getKey().toLowerCase(Locale.ROOT)) {
        case "protocol" -> port.setProtocol(known(pair.getValue()));
        case "mode" -> port.setPublishMode(mode(pair.getValue()));
        case "target" -> port.setTargetPort(number("target", pair.getValue()));
        case "published" -> port.setPublishedPort(number("published", pair.getValue()));
        default -> throw new IllegalArgumentException(
            "invalid field key: " + pair.getKey() + " (must be target, published, protocol or mode)");
      }
    }
    if (port.getTargetPort() == 0) {
      throw new IllegalArgumentException("missing mandatory field 'target'");
    }
    return port.build();
  }

  private static PortConfig.PublishMode mode(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "ingress" -> PortConfig.PublishMode.INGRESS;
      case "host" -> PortConfig.PublishMode.HOST;
      default -> throw new IllegalArgumentException(
          "invalid publish mode value (" + text + "): must be either 'ingress' or 'host'");
    };
  }

  private static int number(String field, String text) {
    if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > MAX) {
      throw new IllegalArgumentException(
          "invalid " + field + " port (" + text + "): value must be an integer of at most " + MAX);
    }
    return Integer.parseInt(text);
  }
}
