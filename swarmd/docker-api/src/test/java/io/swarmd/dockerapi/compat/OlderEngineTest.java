package io.swarmd.dockerapi.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Failure;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OlderEngineTest {

  private static EngineCall call(int client, String requestLine, String body) throws Exception {
    String[] words = requestLine.split(" ");
    return EngineCall.of(words[0], "/v1." + client + words[1], new JsonMapper().readTree(body.replace('\'', '"')));
  }

  private static EngineCall translated(int client, String requestLine, String body, int engine) throws Exception {
    return OlderEngine.translate(call(client, requestLine, body), new ApiVersion(1, engine));
  }

  /** Each row has a request that uses the option, as docker and others send it, and one that does not. */
  @ParameterizedTest
  @Tag("engine-60")
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      42 | POST /containers/c/stop?t=1&signal=INT | {} | the parameter signal | POST /containers/c/stop?t=1&signal= | {}
      42 | POST /volumes/create | {'ClusterVolumeSpec':{}} | ClusterVolumeSpec | POST /volumes/create | {'Name':'v'}
      43 | POST /containers/create | {'HostConfig':{'Annotations':{'a':'b'}}} | HostConfig.Annotations | POST /containers/create | {'HostConfig':{'Annotations':{}}}
      44 | POST /containers/create | {'Healthcheck':{'StartInterval':1}} | Healthcheck.StartInterval | POST /containers/create | {'Healthcheck':{'StartInterval':0}}
      44 | POST /containers/create | {'hostconfig':{'mounts':[{},{'BindOptions':{'ReadOnlyForceRecursive':true}}]}} | HostConfig.Mounts.BindOptions.ReadOnlyForceRecursive | POST /containers/create | {'HostConfig':{'Mounts':[{'BindOptions':{'ReadOnlyForceRecursive':false}}]}}
      44 | POST /containers/create | {'HostConfig':{'NetworkMode':'a'},'NetworkingConfig':{'EndpointsConfig':{'a':{},'b':{'MacAddress':'02:42:00:00:00:01'}}}} | NetworkingConfig.EndpointsConfig.MacAddress | POST /containers/create | {'NetworkingConfig':{'EndpointsConfig':{'a':{'MacAddress':''}}}}
      45 | POST /containers/create | {'HostConfig':{'Mounts':[{'VolumeOptions':{'Subpath':'a'}}]}} | HostConfig.Mounts.VolumeOptions.Subpath | POST /containers/create | {'HostConfig':{'Mounts':[{'VolumeOptions':{'Subpath':null}}]}}
      46 | POST /containers/create | {'HostConfig':{'Mounts':[{'TmpfsOptions':{'Options':[['noexec']]}}]}} | HostConfig.Mounts.TmpfsOptions.Options | POST /containers/create | {'HostConfig':{'Mounts':[{'TmpfsOptions':{'Options':[]}}]}}
      46 | POST /networks/n/connect | {'EndpointConfig':{'DriverOpts':{'com.docker.network.endpoint.sysctls':'a=b'}}} | EndpointConfig.DriverOpts.com.docker.network.endpoint.sysctls | POST /networks/n/connect | {'EndpointConfig':{'DriverOpts':{'a':'b'}}}
      46 | POST /images/a/b/push?platform={} | {} | the parameter platform | POST /images/a/b/push | {}
      48 | POST /containers/create | {'NetworkingConfig':{'EndpointsConfig':{'a':{'GwPriority':-1}}}} | NetworkingConfig.EndpointsConfig.GwPriority | POST /containers/create | {'NetworkingConfig':{'EndpointsConfig':{'a':{'GwPriority':0}}}}
      48 | POST /networks/create | {'EnableIPv4':false} | EnableIPv4 | POST /networks/create | {'EnableIPv4':true}
      48 | GET /images/get?names=a&platform={} | {} | the parameter platform | GET /images/get?names=a | {}
      48 | POST /build/prune?max-used-space=5 | {} | the parameter max-used-space | POST /build/prune | {}
      49 | GET /images/a/b/json?platform={} | {} | the parameter platform | GET /images/a/b/json?manifests=1 | {}
      50 | DELETE /images/a?platforms={} | {} | the parameter platforms | DELETE /images/a?force=1 | {}
      52 | GET /images/a/get?platform={}&platform={} | {} | more than one value in the parameter platform | GET /images/a/get?platform={} | {}
      54 | POST /networks/n/connect | {'EndpointConfig':{'MacAddress':'02:42:00:00:00:01'}} | EndpointConfig.MacAddress | POST /networks/n/connect | {'EndpointConfig':null}
      55 | POST /containers/c/update | {'BlkioDeviceReadBps':[]} | BlkioDeviceReadBps | POST /containers/c/update | {'BlkioDeviceReadBps':null}
      56 | POST /containers/create | {'HostConfig':{'Umask':0}} | HostConfig.Umask | POST /containers/create | {'HostConfig':{'Umask':null}}
      """)
  void ignoredOptionIsRejectedByName(int since, String requestLine, String body, String name, String without,
      String silent) throws Exception {
    assertThatThrownBy(() -> translated(since, requestLine, body, since - 1)).isInstanceOf(Failure.class)
        .hasMessage(name + " needs API version 1." + since + ", and the Engine of this node speaks 1." + (since - 1));
    assertThat(translated(56, requestLine, body, since).version()).isEqualTo(new ApiVersion(1, since));
    int older = Math.max(41, since - 2);
    assertThat(translated(since - 1, requestLine, body, older).version()).isEqualTo(new ApiVersion(1, older));
    assertThat(translated(56, without, silent, since - 1).version()).isEqualTo(new ApiVersion(1, since - 1));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      POST /build/prune?all=1&reserved-space=5 | {} | /v1.41/build/prune?all=1&keep-storage=5 | {}
      POST /networks/create | {'Name':'n'} | /v1.41/networks/create | {'Name':'n','CheckDuplicate':true}
      POST /containers/create | {'NetworkingConfig':{'EndpointsConfig':{'default':{'MacAddress':'02:42:00:00:00:01'}}}} | /v1.41/containers/create | {'NetworkingConfig':{'EndpointsConfig':{'default':{}}},'MacAddress':'02:42:00:00:00:01'}
      POST /volumes/prune?filters={"label":["a"],"all":["1"]} | {} | /v1.41/volumes/prune?filters=%7B%22label%22%3A%5B%22a%22%5D%7D | {}
      """)
  void renamedOptionIsTranslated(String requestLine, String body, String address, String said) throws Exception {
    EngineCall translated = translated(50, requestLine, body, 41);
    assertThat(translated.address()).isEqualTo(address);
    assertThat(translated.body().toString().replace('"', '\'')).isEqualTo(said);
  }

  @ParameterizedTest
  @CsvSource({"POST /volumes/prune", "POST /volumes/prune?filters={%22all%22:[%22false%22]}",
      "POST /volumes/prune?filters={%22label%22:{%22all%22:true}}"})
  void volumesArePrunedOnlyWithAll(String requestLine) throws Exception {
    assertThatThrownBy(() -> translated(42, requestLine, "{}", 41)).isInstanceOf(Failure.class)
        .hasMessageContaining("needs API version 1.42");
    assertThat(translated(41, requestLine, "{}", 41)).isEqualTo(call(41, requestLine, "{}"));
    assertThat(translated(56, requestLine, "{}", 42)).isEqualTo(call(42, requestLine, "{}"));
  }

  @Test
  void unknownRequestIsForwardedUnchanged() throws Exception {
    assertThat(translated(99, "GET /containers/json", "{}", 41).address()).isEqualTo("/v1.99/containers/json");
    assertThat(translated(50, "POST /containers/create", "{}", 40).address()).isEqualTo("/v1.50/containers/create");
    assertThat(translated(50, "GET /containers/json", "{}", 40).address()).isEqualTo("/v1.40/containers/json");
  }
}
