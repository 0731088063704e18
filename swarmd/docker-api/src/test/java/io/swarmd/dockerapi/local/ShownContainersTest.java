package io.swarmd.dockerapi.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShownContainersTest {

  private static final Map<String, String> COPIES = Map.of("copy1", "id1", "copy2", "id2");

  private static String shown(String json) throws JsonProcessingException {
    return ShownContainers.forClient(new JsonMapper().readTree(json.replace('\'', '"')), networks -> COPIES).toString()
        .replace('"', '\'');
  }

  @Test
  void containerShowsClusterNetworks() throws JsonProcessingException {
    assertThat(shown("{'NetworkSettings':{'Networks':{'front':{'NetworkID':'copyX','IPAddress':'10.0.1.9','IPAMConfig':null,"
        + "'DriverOpts':{'swarmd.network':'id1','swarmd.task':'t'}}}}}"))
        .isEqualTo("{'NetworkSettings':{'Networks':{'front':{'NetworkID':'id1','IPAddress':'10.0.1.9',"
            + "'IPAMConfig':{'IPv4Address':'10.0.1.9'},'DriverOpts':null}}}}");
  }

  @Test
  void listedContainersShowClusterNetworks() throws JsonProcessingException {
    assertThat(shown("[{'NetworkSettings':{'Networks':{'back':{'NetworkID':'copy2'},'bridge':{'NetworkID':'b'}}}}]"))
        .isEqualTo("[{'NetworkSettings':{'Networks':{'back':{'NetworkID':'id2'},'bridge':{'NetworkID':'b'}}}}]");
  }
}
