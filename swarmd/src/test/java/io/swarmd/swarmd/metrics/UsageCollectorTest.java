package io.swarmd.swarmd.metrics;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.usage.MeasuredTask;
import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.model.service.Stack;
import io.swarmd.swarmd.metrics.NodeMetrics.PrometheusMetrics;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
class UsageCollectorTest {

  private static Task.Builder task(String id) {
    Task.Builder task = Task.newBuilder().setId(id).setSlot(1).setNodeId("n").setServiceId("s");
    task.getServiceAnnotationsBuilder().setName("shop_web");
    task.getSpecBuilder().getContainerBuilder().setImage("web:1");
    return task;
  }

  private static List<String> scrape(CompletableFuture<List<MeasuredTask>> tasks) throws Exception {
    try (PrometheusMetrics metrics = PrometheusMetrics.serve(new HostAndPort("127.0.0.1", 0));
        HttpClient client = HttpClient.newHttpClient()) {
      metrics.add(new UsageCollector(() -> tasks, Duration.ofMillis(10), () -> Instant.ofEpochSecond(2000), Path.of(".")));
      HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + metrics.port() + "/metrics")).build();
      return client.send(request, HttpResponse.BodyHandlers.ofString()).body().lines().toList();
    }
  }

  private static List<String> valuesOf(String id, List<String> lines) {
    return lines.stream().filter(line -> line.contains(",id=\"" + id + "\"")).map(line -> line.replaceAll("\\{.*}", "")).toList();
  }

  @Test
  @Tag("automation-48")
  void tasksHaveTheNamesAndLabelsOfCadvisor() throws Exception {
    Task.Builder container = task("t1");
    container.getSpecBuilder().getContainerBuilder().putLabels(Stack.LABEL, "shop");
    container.getSpecBuilder().getResourcesBuilder().getLimitsBuilder().setMemoryBytes(900);
    TaskCounters all = TaskCounters.newBuilder().setCpuNanos(1_500_000_000).setMemoryBytes(2).setMemoryWithCacheBytes(3)
        .setReceivedBytes(4).setSentBytes(5).setDiskReadBytes(6).setDiskWrittenBytes(7).build();
    List<String> lines = scrape(CompletableFuture.completedFuture(List.of(
        new MeasuredTask(container.build(), "c0", all, Optional.of(Instant.ofEpochSecond(1000))),
        new MeasuredTask(task("t2").build(), "", TaskCounters.newBuilder().setCpuNanos(0).build(), Optional.empty()))));

    assertThat(lines).contains(("container_cpu_usage_seconds_total{@stack_namespace='shop',@swarm_node_id='n',"
        + "@swarm_service_id='s',@swarm_service_name='shop_web',@swarm_task_id='t1',@swarm_task_name='shop_web.1.t1',"
        + "cpu='total',id='/docker/c0',image='web:1',name='shop_web.1.t1'} 1.5")
        .replace("@", "container_label_com_docker_").replace('\'', '"'));
    assertThat(valuesOf("/docker/c0", lines)).containsExactlyInAnyOrder("container_cpu_usage_seconds_total 1.5",
        "container_memory_working_set_bytes 2.0", "container_memory_usage_bytes 3.0",
        "container_network_receive_bytes_total 4.0", "container_network_transmit_bytes_total 5.0",
        "container_fs_reads_bytes_total 6.0", "container_fs_writes_bytes_total 7.0", "container_spec_memory_limit_bytes 900.0",
        "container_last_seen 2000.0", "container_start_time_seconds 1000.0");
    assertThat(valuesOf("/swarmd/t2", lines)).containsExactlyInAnyOrder(
        "container_cpu_usage_seconds_total 0.0", "container_spec_memory_limit_bytes 0.0", "container_last_seen 2000.0");
  }

  @Test
  void aScrapeDoesNotWaitForAnAgentThatHasEnded() throws Exception {
    assertThat(scrape(new CompletableFuture<>())).anyMatch(line -> line.matches("swarm_node_disk_free_bytes [1-9].*"))
        .noneMatch(line -> line.startsWith("container_"));
  }
}
