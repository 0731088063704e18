package io.swarmd.dockerapi.object;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.api.GenericRuntimeSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.plugin.PluginPrivilege;
import io.swarmd.api.plugin.PluginSpec;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.model.engine.PluginRuntime;

/** JSON of the plugin in a task template. Unlike its neighbors, it has names in lower case. */
final class PluginShapes {

  static final String FIELD = "PluginSpec";

  private static final Shape PRIVILEGE = Shape.of(PluginPrivilege.getDefaultInstance())
      .field("name", "name")
      .field("description", "description")
      .field("value", "value").build();

  static final Shape SPEC = Shape.of(PluginSpec.getDefaultInstance())
      .field("name", "name")
      .field("remote", "remote")
      .field("privileges", "privileges", PRIVILEGE)
      .field("disabled", "disabled")
      .field("env", "env").build();

  private static final Shape WITHOUT_PLUGIN = Shape.of(TaskSpec.getDefaultInstance())
      .refused(FIELD, "this service runs containers; a plugin needs the Runtime \"plugin\"").build();

  private PluginShapes() {}

  static void requireNone(JsonNode template, FieldLocation place) {
    WITHOUT_PLUGIN.read(template, place);
  }

  static GenericRuntimeSpec read(JsonNode template, FieldLocation place) {
    JsonNode json = Member.find(template, FIELD).orElseThrow(() -> new BodyFault("mismatched Runtime and *Spec fields"));
    PluginSpec plugin = (PluginSpec) SPEC.read(json, place.member(FIELD));
    if (plugin.getRemote().isBlank()) {
      throw new BodyFault("invalid PluginSpec: remote must name the plugin in its registry");
    }
    return PluginRuntime.of(plugin);
  }
}
