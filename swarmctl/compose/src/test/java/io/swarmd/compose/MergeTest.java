package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a second file's attributes merge with the first's. */
@Tag("compose-files-8")
class MergeTest {

  @ParameterizedTest(name = "{0}: {1} + {2}")
  @CsvSource(delimiter = '|', quoteCharacter = '~', nullValues = "-", value = {
      // single values: the later one
      "hostname         | a              | b                  | b",
      "hostname         | a              |                    | a",
      "scale            | 1              | 2                  | 2",
      "tty              | true           | false              | -",
      "mem_limit        | 1k             | 2k                 | '2048'",
      // maps: by name, in either form
      "environment      | {A: 1, B: 2}   | [B=3, C=4]         | {A: '1', B: '3', C: '4'}",
      "environment      | [A=1]          | {A: }              | {A: null}",
      "labels           | [a=1, b]       | {a: x}             | {a: x, b: ''}",
      "annotations      | {a: 1}         | [b=2]              | {a: '1', b: '2'}",
      "sysctls          | {a: 1}         | [a=2]              | {a: '2'}",
      "storage_opt      | {size: 1G}     | {size: 2G}         | {size: 2G}",
      "depends_on       | [b]            | {b: {condition: service_healthy}} | {b: {condition: service_healthy, required: true}}",
      "depends_on       | {b: {condition: service_healthy}} | [b]                | {b: {condition: service_started, required: true}}",
      "networks         | {n: {aliases: [x]}} | [n, m]        | {m: null, n: {aliases: [x]}}",
      "networks         | [n]            | {n: {aliases: [x]}} | {n: {aliases: [x]}}",
      "networks         | {n: {aliases: [x, y]}} | {n: {aliases: [y, z], priority: 5}} | {n: {aliases: [x, y, z], priority: 5}}",
      "ulimits          | {nofile: {soft: 1, hard: 2}, nproc: 3} | {nofile: 5} | {nofile: 5, nproc: 3}",
      "ulimits          | {nofile: 5}    | {nofile: {soft: 1, hard: 2}} | {nofile: {soft: 1, hard: 2}}",
      "deploy           | {replicas: 1, labels: [a=1]} | {labels: {b: 2}, mode: global} | {mode: global, replicas: 1, labels: {a: '1', b: '2'}}",
      "build            | .              | {args: [A=1]}      | {context: /shop, dockerfile: Dockerfile, args: {A: '1'}}",
      "healthcheck      | {test: a, retries: 1} | {retries: 2} | {test: [CMD-SHELL, a], retries: 2}",
      // lists: concatenated; the later duplicate wins
      "cap_add          | [A, B]         | [B, C]             | [A, B, C]",
      "dns              | 1.1.1.1        | [9.9.9.9, 1.1.1.1] | [1.1.1.1, 9.9.9.9]",
      "tmpfs            | /a             | [/b]               | [/a, /b]",
      "expose           | [80]           | ['80', 81]         | ['80', '81']",
      "security_opt     | [a]            | [a, b]             | [a, b]",
      "extra_hosts      | ['a=1.1.1.1']  | {a: 2.2.2.2, b: 1.1.1.1} | [a=1.1.1.1, a=2.2.2.2, b=1.1.1.1]",
      "devices          | ['/a:/x', /b]  | ['/c:/x:r']        | [{source: /c, target: /x, permissions: r}, {source: /b, target: /b, permissions: rwm}]",
      "secrets          | [s]            | [{source: s, mode: 0400}] | [{source: s, target: /run/secrets/s, mode: '0400'}]",
      "secrets          | [s]            | [{source: s, target: t}] | [{source: s, target: /run/secrets/s}, {source: s, target: t}]",
      "configs          | [c]            | [{source: c, uid: '5'}] | [{source: c, uid: '5'}]",
      "volumes          | ['./a:/x', 'vol:/y/'] | ['vol:/x:ro']   | [{type: volume, source: vol, target: /x, read_only: true, volume: {}}, {type: volume, source: vol, target: /y, volume: {}}]",
      // replaced as a whole
      "command          | a b            | [c]                | [c]",
      "command          | a b            |                    | -",
      "command          | a b            | []                 | []",
      "entrypoint       | a              |                    | -",
      "healthcheck      | {test: a, retries: 1} | {test: [NONE]} | {test: [NONE], retries: 1}",
      "healthcheck      | {test: a, retries: 1} | {test: }     | {retries: 1}",
      "logging          | {driver: a, options: {x: 1}} | {driver: b, options: {y: 2}} | {driver: b, options: {y: '2'}}",
      "logging          | {driver: a, options: {x: 1}} | {options: {y: 2}} | {driver: a, options: {x: '1', y: '2'}}",
      "logging          | {options: {x: 1}} | {driver: b}     | {driver: b, options: {x: '1'}}",
      // tags
      "ports            | ['80:80']      | !reset []          | -",
      "ports            | ['80:80']      | !reset null        | -",
      "cap_add          | [A]            | !override [B]      | [B]",
      "environment      | {A: 1, B: 2}   | {A: !reset null}   | {B: '2'}",
      "environment      | [A=1, B=2]     | !override {C: 3}   | {C: '3'}",
      "deploy           | {labels: {a: 1}, replicas: 2} | {labels: !override {b: 2}} | {replicas: 2, labels: {b: '2'}}"})
  void attributes(String attribute, String first, String second, String merged) {
    UserFiles files = UserFiles.with("""
        services:
          a: {image: x, %s: %s}
          b: {image: x}
        networks: {n: , m: }
        volumes: {vol: }
        secrets: {s: {file: s}}
        configs: {c: {file: c}}
        """.formatted(attribute, first))
        .file("compose.override.yaml", "services: {a: {" + attribute + ": " + (second == null ? "" : second) + "}}");
    assertThat(files.written(attribute)).isEqualTo(merged == null ? null : Sample.plain(merged));
  }

  @Test
  void publishedPortsAreTheSameByAddressPortsAndProtocol() {
    UserFiles files = UserFiles.withService("ports: ['80:80', '53:53/udp', '127.0.0.1:81:81']")
        .file("compose.override.yaml",
            "services: {a: {ports: ['80:80/tcp', '53:53', '81:81', {target: 80, published: '80', mode: host}]}}");
    assertThat(files.service().networking().ports()).extracting(port ->
        port.hostIp().orElse("") + ":" + port.published().orElse("") + ":" + port.target() + "/" + port.protocol() + " "
            + port.mode())
        .containsExactly(":80:80/tcp host", ":53:53/udp ingress", "127.0.0.1:81:81/tcp ingress", ":53:53/tcp ingress",
            ":81:81/tcp ingress");
  }

  @Test
  void poolsOfNetworksAreTheSameBySubnet() {
    UserFiles files = UserFiles.withService("networks: [n]")
        .file("compose.override.yaml",
            "networks: {n: {ipam: {config: [{subnet: 10.1.0.0/24}, {subnet: 10.2.0.0/24, gateway: 10.2.0.1}]}}}")
        .file("third.yaml",
            "networks: {n: {ipam: {config: [{subnet: 10.2.0.0/24, ip_range: 10.2.0.0/28}, {subnet: 10.3.0.0/24}]}}}");
    assertThat(files.readFiles("compose.yaml", "compose.override.yaml", "third.yaml").networks().get("n").ipam().orElseThrow()
        .config())
        .extracting(pool -> pool.subnet().orElseThrow() + " " + pool.gateway().orElse("") + " " + pool.ipRange().orElse(""))
        .containsExactly("10.1.0.0/24  ", "10.2.0.0/24 10.2.0.1 10.2.0.0/28", "10.3.0.0/24  ");
  }

  @Test
  void servicesAndNetworksCanBeRemoved() {
    UserFiles files = UserFiles.with("services: {a: {image: x}, b: {image: x}}\nvolumes: {v: , w: }")
        .file("compose.override.yaml", "services: {b: !reset }\nvolumes: !override {u: }");
    assertThat(files.read().services()).containsOnlyKeys("a");
    assertThat(files.read().volumes()).containsOnlyKeys("u");
  }

  @Test
  void extensionsAreDeepMerged() {
    assertThat(UserFiles.with("services: {}\nx-own: {a: {b: 1, c: [1]}, d: 1}")
        .file("compose.override.yaml", "x-own: {a: {b: 2, c: [2]}, d: }").read().extensions())
        .isEqualTo(Map.of("x-own", Sample.plain("{a: {b: 2, c: [1, 2]}, d: 1}")));
  }

  @Test
  void documentsOfAFileMergeAsFilesDo() {
    assertThat(UserFiles.with("""
        services: {a: {image: x, ports: ['80:80'], cap_add: [A]}}
        ---
        services: {a: {ports: !reset , cap_add: [B]}}
        """).written("cap_add")).isEqualTo(Sample.plain("[A, B]"));
  }

  @Test
  void theTagsMeanNothingWithoutEarlierFiles() {
    UserFiles files = UserFiles.withService("ports: !override ['80:80']\ncap_add: !reset [A]");
    assertThat(files.service().networking().ports()).hasSize(1);
    assertThat(files.written("cap_add")).isNull();
  }
}
