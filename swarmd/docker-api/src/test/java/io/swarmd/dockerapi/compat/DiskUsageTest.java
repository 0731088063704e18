package io.swarmd.dockerapi.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import org.junit.jupiter.api.Test;

class DiskUsageTest {

  private static JsonNode sums(String query) throws Exception {
    return DiskUsage.withSums(new JsonMapper().readTree("""
        {"LayersSize": 100, "Images": [{"Size": 60, "SharedSize": 20, "Containers": 0}, {"Size": 60, "Containers": 2},
            {"Size": 9, "Containers": -1}],
         "Containers": [{"State": "running", "SizeRw": 5}, {"State": "exited", "SizeRw": 7}, {"State": "created"}],
         "Volumes": [{"UsageData": {"RefCount": 1, "Size": 3}}, {"UsageData": {"RefCount": 0, "Size": 4}},
            {"UsageData": {"RefCount": 0, "Size": -1}}],
         "BuildCache": null}"""), EngineCall.of("GET", "/v1.52/system/df" + query));
  }

  @Test
  void unusedSpaceIsReclaimable() throws Exception {
    JsonNode sums = sums("");
    assertThat(sums.path("ImageUsage")).hasToString(
        "{\"ActiveCount\":1,\"TotalCount\":3,\"TotalSize\":100,\"Reclaimable\":40}");
    assertThat(sums.path("ContainerUsage")).hasToString(
        "{\"ActiveCount\":1,\"TotalCount\":3,\"TotalSize\":12,\"Reclaimable\":7}");
    assertThat(sums.path("VolumeUsage")).hasToString(
        "{\"ActiveCount\":1,\"TotalCount\":3,\"TotalSize\":7,\"Reclaimable\":4}");
    assertThat(sums.has("BuildCacheUsage")).isFalse();
  }

  @Test
  void verboseRequestGetsLists() throws Exception {
    JsonNode sums = sums("?verbose=1");
    assertThat(sums.at("/ContainerUsage/Items")).isEqualTo(sums.path("Containers")).hasSize(3);
  }
}
