package io.swarmd.model.container;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One part of {@code blkio_config} of Compose files: {@code weight=300} or {@code device_read_bps=/dev/sda:12mb}.
 *
 * @param device empty for the weight of all
 */
public record BlockIoLimit(Kind kind, String device, long amount) {

  /** The attributes of Compose files. */
  public enum Kind {
    WEIGHT, WEIGHT_DEVICE, DEVICE_READ_BPS, DEVICE_READ_IOPS, DEVICE_WRITE_BPS, DEVICE_WRITE_IOPS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static BlockIoLimit parse(String text) {
    int equals = text.indexOf('=');
    String name = text.substring(0, Math.max(0, equals)).strip();
    Kind kind = Arrays.stream(Kind.values()).filter(known -> known.toString().equals(name)).findFirst().orElseThrow(() ->
        ContainerSetting.invalid(text, "must begin with one of "
            + Arrays.stream(Kind.values()).map(known -> known + "=").collect(Collectors.joining(", "))));
    String value = text.substring(equals + 1).strip();
    int colon = value.lastIndexOf(':');
    if (kind == Kind.WEIGHT ? colon >= 0 : !value.startsWith("/") || colon < 0) {
      throw ContainerSetting.invalid(text, "is invalid: write " + kind + (kind == Kind.WEIGHT ? "=300" : "=/dev/sda:100"));
    }
    return new BlockIoLimit(kind, value.substring(0, Math.max(0, colon)), ContainerSetting.bytes(value.substring(colon + 1)));
  }

  @Override
  public String toString() {
    return kind + "=" + Optional.of(device).filter(path -> !path.isEmpty()).map(path -> path + ":").orElse("") + amount;
  }
}
