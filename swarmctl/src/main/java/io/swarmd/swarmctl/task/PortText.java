package io.swarmd.swarmctl.task;

import io.swarmd.api.Annotations;
import io.swarmd.api.PortConfig;
import io.swarmd.model.port.PublishedRange;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats published ports like docker: {@code *:8080->80/tcp}. */
public final class PortText {

  private PortText() {}

  public static String published(List<PortConfig> ports) {
    return PublishedRange.of(ports, Annotations.getDefaultInstance()).stream()
        .map(range -> "*:" + range.ports().numbers() + "->" + range.targets()).collect(Collectors.joining(","));
  }

  /** Formats a port without its address. */
  static String plain(PortConfig port) {
    return Integer.toUnsignedString(port.getPublishedPort()) + "->" + Integer.toUnsignedString(port.getTargetPort())
        + "/" + port.getProtocol().name().toLowerCase(Locale.ROOT);
  }
}
