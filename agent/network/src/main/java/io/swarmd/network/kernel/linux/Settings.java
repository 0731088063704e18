package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.KernelException;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Settings in /proc/sys/net. Each thread sees those of its own network namespace. */
final class Settings {

  private static final Path DIRECTORY = Path.of("/proc/sys/net");

  private Settings() {}

  private static Path file(String setting) {
    Path file = DIRECTORY.resolve(setting).normalize();
    if (!file.startsWith(DIRECTORY)) {
      throw new IllegalArgumentException("\"" + setting + "\" is not a network setting");
    }
    return file;
  }

  /** Returns a setting, or an empty string when it does not exist. */
  static String read(String setting) {
    try (FileInputStream input = new FileInputStream(file(setting).toFile())) {
      return new String(input.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException absent) {
      return "";
    }
  }

  /** Writes the settings that this kernel supports. Returns the errors of the others. */
  static List<String> writeKnown(Map<String, String> settings) {
    List<String> refused = new ArrayList<>();
    settings.forEach((setting, value) -> {
      try {
        write(setting, value);
      } catch (KernelException refusal) {
        refused.add(refusal.getMessage());
      }
    });
    return refused;
  }

  static Void write(String setting, String value) {
    try (FileOutputStream output = new FileOutputStream(file(setting).toFile())) {
      output.write(value.getBytes(StandardCharsets.UTF_8));
      return null;
    } catch (IOException refused) {
      throw new KernelException("cannot set " + setting + " to " + value + ": " + refused.getMessage(), 0);
    }
  }
}
