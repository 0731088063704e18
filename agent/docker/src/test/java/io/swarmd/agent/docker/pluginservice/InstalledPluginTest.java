package io.swarmd.agent.docker.pluginservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.api.plugin.PluginSpec;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class InstalledPluginTest {

  private static final String DECLARED = "[{'Name':'LEVEL','Value':'0','Settable':['value']},{'Name':'HOME','Value':'/mnt'}]";

  private static InstalledPlugin plugin(String declared, String settings) throws IOException {
    return new InstalledPlugin(new JsonMapper().readTree(("{'Name':'files:latest','PluginReference':'r.test:5000/files:1',"
        + "'Config':{'Env':" + declared + "},'Settings':{'Env':[" + settings + "]}}").replace('\'', '"')));
  }

  private static WantedPlugin wanted(String... variables) {
    return new WantedPlugin("task", "service",
        PluginSpec.newBuilder().setName("files").setRemote("r.test:5000/files:1").addAllEnv(List.of(variables)).build());
  }

  @Test
  void aPlaceholderHasTheDefaultsTheTasksVariablesAndTheService() throws IOException {
    JsonNode config = plugin(DECLARED, "").placeholderFor(wanted("LEVEL=1", "EXTRA=a=b", "bare", "SWARMD_SERVICE_ID=other"));
    assertThat(config.path("Env").valueStream().map(entry -> entry.path("Name").asText() + " " + entry.path("Value").asText()))
        .containsExactly("LEVEL 1", "HOME /mnt", "EXTRA a=b", "SWARMD_SERVICE_ID service");
  }

  /** Otherwise an interrupted installation would enable a plugin without files. */
  @Test
  void aPlaceholderIsNotFromItsRemote() throws IOException {
    assertThat(plugin(DECLARED, "").isFrom("r.test:5000/files:1")).isTrue();
    assertThat(plugin(DECLARED, "").isFrom("r.test:5000/files:2")).isFalse();
    assertThat(plugin("[{'Name':'SWARMD_SERVICE_ID','Value':'service'}]", "").isFrom("r.test:5000/files:1")).isFalse();
  }

  @Test
  void onlyDifferencesAreSet() throws IOException {
    InstalledPlugin installed = plugin(DECLARED, "'LEVEL=1','HOME=/mnt','EXTRA=a','SWARMD_SERVICE_ID=service'");
    assertThat(installed.serviceId()).contains("service");
    assertThat(installed.settingsFor(wanted("LEVEL=1", "EXTRA=a"), installed)).isEmpty();
    assertThat(installed.settingsFor(wanted("LEVEL=2"), installed)).containsExactly("LEVEL.value=2");
    assertThat(installed.settingsFor(wanted(), installed)).as("the default returns").containsExactly("LEVEL.value=0");
    assertThatIllegalArgumentException().isThrownBy(() -> installed.settingsFor(wanted("HOME=/"), installed))
        .withMessageStartingWith("variable HOME of plugin files:latest is not settable");
  }
}
