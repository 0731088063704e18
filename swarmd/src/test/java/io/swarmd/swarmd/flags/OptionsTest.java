package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.allocator.AllocatorSettings;
import io.swarmd.allocator.book.PortRules;
import io.swarmd.api.ExternalCA;
import io.swarmd.model.address.Subnet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class OptionsTest {

  private static Options parsed(String... arguments) {
    return Options.read(List.of(arguments));
  }

  @Test
  void defaultsAreThoseOfTheOriginal() {
    Options options = parsed();
    options.check();
    assertThat(options.stateDirectory).hasToString("/var/lib/swarmd");
    assertThat(options.listenControlApi).isEqualTo("/var/run/swarmd.sock");
    assertThat(options.listenRemoteApi).isEqualTo("0.0.0.0:4242");
    assertThat(options.heartbeatTick).isEqualTo(1);
    assertThat(options.electionTick).isEqualTo(10);
    assertThat(options.logLevel).isEqualTo("info");
    assertThat(options.executor).isEqualTo("auto");
    assertThat(options.engineAddress()).isEqualTo("unix:///var/run/docker.sock");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--listen-debug=127.0.0.1:1"})
  void whatDoesNotWorkYetIsRefusedByNameWithAWayOut(String argument) {
    assertThatThrownBy(() -> parsed(argument).check()).isInstanceOf(InvalidOption.class)
        .hasMessageContaining(argument.split("=")[0]).hasMessageContaining("is not supported yet: ");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "--generic-node-resources=gpu=a,gpu=a | --generic-node-resources: duplicate name",
      "--generic-node-resources=gpu=-1    | --generic-node-resources: could not parse GenericResource: cannot ask for negative"
          + " resource gpu",
      "--listen-remote-api=nowhere        | --listen-remote-api: invalid address nowhere: expected host:port",
      "--advertise-remote-api=a:b         | --advertise-remote-api: invalid address a:b: expected host:port",
      "--engine-api-group=nosuchgroup     | --engine-api-group: there is no group nosuchgroup on this machine",
      "--late-renewal=-1                  | --late-renewal: -1 is not a valid number of days",
      "--advertise-remote-api=0.0.0.0:42  | --advertise-remote-api: other nodes cannot connect to 0.0.0.0:42: specify this "
          + "machine's address and port",
      "--advertise-remote-api=10.0.0.1:0  | --advertise-remote-api: other nodes cannot connect to 10.0.0.1:0: specify this "
          + "machine's address and port",
      "--join-addr=host:99999             | --join-addr: invalid address host:99999: a port is between 0 and 65535",
      "--unlock-key=SWMKEY-1-x            | --unlock-key: invalid key string: it has 10 characters instead of 52, copy the "
          + "entire key",
      "--external-ca=url=https://a/b       | --external-ca: the external-ca option needs a protocol= parameter",
      "--external-ca=protocol=cfssl,url=x  | --external-ca: invalid external CA URL 'x': "
          + "expected https://host[:port]/path",
      "--log-level=foo                    | not a valid logrus Level: \"foo\"",
      "--engine-addr=foo                  | unable to parse docker host `foo`",
      "--engine-addr=ssh://host           | --engine-addr: an Engine cannot be reached at ssh://host: "
          + "give unix:///PATH or tcp://HOST:PORT",
      "--engine-addr=tcp://host           | --engine-addr: an Engine cannot be reached at tcp://host: "
          + "give unix:///PATH or tcp://HOST:PORT",
      "--executor=podman                  | --executor: 'podman' is not one of auto, process, docker, hollow",
      "--data-path-addr=eth-none           | --data-path-addr: eth-none is neither an address nor an interface of this machine",
      "--tunnel-addr=:7000                 | --tunnel-addr: invalid address :7000: expected host:port, or only a host",
      "--tunnel-addr=example.com:0         | --tunnel-addr: other nodes cannot send to example.com:0: specify the address and "
          + "port of this node's router",
      "--tunnel-addr=0.0.0.0               | --tunnel-addr: other nodes cannot send to 0.0.0.0:51820: specify the address and "
          + "port of this node's router",
      "--tunnel-port=70000                 | --tunnel-port must be from 1 to 65535",
      "--published-port-range=40-30       | --published-port-range: '40-30' is not a port range such as 30000-32767",
      "--published-port-range=0-70000     | --published-port-range: '0-70000' is not a port range such as 30000-32767",
      "--forbidden-ports=22,ssh           | --forbidden-ports: 'ssh' is not a port from 1 to 65535",
      "--excluded-subnets=fd00::/8        | --excluded-subnets: 'fd00::/8' is not an IPv4 subnet such as 10.1.0.0/16",
      "--election-tick=1                  | --election-tick (1) must be greater than --heartbeat-tick (1), and both at least 1"})
  void whatIsMalformedIsRefusedWithItsFlag(String argument, String text) {
    assertThatThrownBy(() -> parsed(argument).check()).isInstanceOf(InvalidOption.class).hasMessage(text);
  }

  @Test
  void portsAndSubnetsToKeepOffAreTaken() {
    assertThat(parsed().allocation.settings()).isEqualTo(AllocatorSettings.DEFAULTS);
    assertThat(parsed("--published-port-range=20000-20100", "--forbidden-ports=22,4789",
        "--excluded-subnets=10.0.0.0/16", "--excluded-subnets=10.9.0.0/16").allocation.settings())
        .isEqualTo(new AllocatorSettings(new PortRules(20_000, 20_100, Set.of(22, 4789)), List.of(
            Subnet.parse("10.0.0.0/16").orElseThrow(), Subnet.parse("10.9.0.0/16").orElseThrow())));
  }

  @Test
  void whatIsPastedAlongWithAValueDoesNotCount() {
    Options options = parsed("--join-addr= 10.0.0.1:4242\r", "--join-token='SWMTKN-1-x'\r\n",
        "--log-level=\u201cwarn\u201d", "--external-ca=protocol=cfssl,url=\"https://ca/sign\"\r");
    options.check();
    assertThat(options.joinAddress).isEqualTo("10.0.0.1:4242");
    assertThat(options.joinToken).isEqualTo("SWMTKN-1-x");
    assertThat(options.logLevel).isEqualTo("warn");
    assertThat(options.externalCas()).singleElement().extracting(ExternalCA::getUrl).isEqualTo("https://ca/sign");
    assertThatThrownBy(() -> parsed("--join-addr=a\rb").check())
        .hasMessage("--join-addr: invalid address a\\rb: expected host:port");
  }

  @Test
  void anUnknownFlagIsAnError() {
    assertThatThrownBy(() -> parsed("--bogus")).isInstanceOf(CommandLine.ParameterException.class)
        .hasMessageContaining("--bogus");
  }
}
