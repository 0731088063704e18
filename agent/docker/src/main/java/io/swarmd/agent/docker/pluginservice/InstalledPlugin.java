package io.swarmd.agent.docker.pluginservice;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.model.image.ImageName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A plugin as the Engine shows it, and the rules for changing it. Pure.
 *
 * <p>The Engine's API can set neither a plugin's service nor variables that the plugin does not declare. But an upgrade keeps all
 * variables. So a plugin is first created as a placeholder without files, which declares them, and is then upgraded.
 */
record InstalledPlugin(JsonNode json) {

  /** The variable that names the service which installed a plugin. */
  private static final String OWNER = "SWARMD_SERVICE_ID";

  String id() {
    return json.path("Id").asText();
  }

  String name() {
    return json.path("Name").asText();
  }

  boolean isEnabled() {
    return json.path("Enabled").asBoolean();
  }

  /** Empty for a plugin that swarmd did not install. */
  Optional<String> serviceId() {
    return Optional.ofNullable(variables().get(OWNER));
  }

  private Map<String, String> variables() {
    return WantedPlugin.parseVariables(json.at("/Settings/Env").valueStream().map(JsonNode::asText).toList());
  }

  /** Whether it was pulled from that reference, whose tag may have moved since. */
  boolean isFrom(String remote) {
    boolean isPlaceholder = declaration(OWNER).isPresent();
    return !isPlaceholder && ImageName.of(json.path("PluginReference").asText()).equals(ImageName.of(remote));
  }

  /** The configuration includes the digests of the files. */
  boolean hasContentOf(InstalledPlugin other) {
    return json.path("Config").equals(other.json.path("Config"));
  }

  private Optional<JsonNode> declaration(String variable) {
    return json.at("/Config/Env").valueStream().filter(declared -> declared.path("Name").asText().equals(variable)).findFirst();
  }

  /** The configuration of a placeholder for this plugin, with the task's variables and service. */
  ObjectNode placeholderFor(WantedPlugin wanted) {
    Map<String, String> variables = defaults();
    variables.putAll(wanted.variables());
    variables.put(OWNER, wanted.serviceId());
    ObjectNode config = json.path("Config").deepCopy();
    ArrayNode declared = config.putArray("Env");
    variables.forEach((name, value) -> declared.addObject().put("Name", name).put("Value", value));
    return config;
  }

  private Map<String, String> defaults() {
    Map<String, String> defaults = new LinkedHashMap<>();
    json.at("/Config/Env").valueStream().filter(declared -> declared.hasNonNull("Value"))
        .forEach(declared -> defaults.put(declared.path("Name").asText(), declared.path("Value").asText()));
    return defaults;
  }

  /**
   * The arguments of {@code docker plugin set} that give it the task's variables, and the defaults for the others.
   *
   * @param version the version that it will have by then
   * @throws IllegalArgumentException if the task changes a variable that cannot be set
   */
  List<String> settingsFor(WantedPlugin wanted, InstalledPlugin version) {
    Map<String, String> target = version.defaults();
    target.keySet().removeIf(name -> !version.isSettable(name));
    target.putAll(wanted.variables());
    target.remove(OWNER);
    target.entrySet().removeAll(variables().entrySet());
    List<String> settings = new ArrayList<>();
    target.forEach((name, value) -> {
      if (!version.isSettable(name)) {
        throw new IllegalArgumentException("variable " + name + " of plugin " + name() + " is not settable, so it cannot "
            + "change: roll back, or remove the service and create it again");
      }
      settings.add(name + ".value=" + value);
    });
    return settings;
  }

  private boolean isSettable(String variable) {
    return declaration(variable).stream().flatMap(declared -> declared.path("Settable").valueStream())
        .anyMatch(field -> field.asText().equals("value"));
  }
}
