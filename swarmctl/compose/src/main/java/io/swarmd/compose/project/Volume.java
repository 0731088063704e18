package io.swarmd.compose.project;

import java.util.Map;
import java.util.Optional;

/**
 * A volume of a project.
 *
 * @param name in the cluster, such as {@code shop_data}
 * @param external it exists already, and is neither created nor removed
 */
public record Volume(String name, boolean external, Optional<String> driver, Map<String, String> driverOpts,
    Map<String, String> labels, Map<String, Object> extensions) {

  static Volume read(Attributes volume) {
    return new Volume(volume.text("name").orElseThrow(), volume.flag("external"), volume.text("driver"),
        volume.map("driver_opts"), volume.map("labels"), volume.extensions());
  }
}
