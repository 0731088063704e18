package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("longer")
class SpeedTest {

  /** Takes about 10 ms of CPU time, so commands respond quickly. */
  @Test
  void sixtyServicesAreReadQuickly() {
    StringBuilder compose = new StringBuilder("x-all: &all {restart: always, environment: {A: 1, B: $B, C: $C}}\nservices:\n");
    for (int i = 0; i < 60; i++) {
      compose.append("""
            s%d:
              <<: *all
              image: "registry.example/team/service:${TAG:-1.2.3}"
              command: serve --port 8080 --name "number %d"
              ports: ["%d:8080", "127.0.0.1::9090/udp"]
              volumes: [data:/data, "./conf:/etc/conf:ro"]
              healthcheck: {test: curl -f localhost, interval: 1m30s, retries: 3}
              depends_on: {s0: {condition: service_healthy, required: false}}
              deploy: {resources: {limits: {cpus: "0.5", memory: 64M}}}
              labels: [team=shop, number=%d]
          """.formatted(i, i, 8000 + i, i).replace("depends_on", i == 0 ? "x-depends" : "depends_on"));
    }
    UserFiles files = UserFiles.with(compose + "volumes: {data: }\n");
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long quickest = IntStream.range(0, 30).mapToLong(_ -> {
      long before = threads.getCurrentThreadCpuTime();
      assertThat(files.read().services()).hasSize(60);
      return threads.getCurrentThreadCpuTime() - before;
    }).min().orElseThrow();
    assertThat(quickest).isLessThan(100_000_000);
  }
}
