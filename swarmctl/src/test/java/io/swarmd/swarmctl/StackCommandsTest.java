package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stacks, and the Compose files that they come from. */
class StackCommandsTest {

  private final CommandLineFixture line = new CommandLineFixture();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    line.close();
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  @Test
  void configPrintsFilesAsOne() throws IOException {
    String first = file("compose.yaml", "name: shop\nservices:\n  web:\n    image: nginx\n    ports: ['80:8080']\n");
    String second = file("more.yaml", "services:\n  web:\n    image: httpd\n");

    String shown = line.shows("stack", "config", "-c", first, "-c", second);
    assertThat(shown).startsWith("name: shop\n").contains("image: httpd\n", "target: 8080\n").doesNotContain("nginx");
    assertThat(line.shows("stack", "config", "-c", file("again.yaml", shown))).isEqualTo(shown);
  }

  @Test
  @Tag("compose-files-6")
  void eachErrorNamesFileLineAndAttribute() throws IOException {
    String file = file("compose.yaml", "services:\n  web:\n    image: nginx\n    prots: ['80:80']\n    hostname: 1\n");

    String more = line.fails(file + ":4: services.web.prots is unknown: did you mean ports?", "stack", "config", "-c", file);
    assertThat(more).startsWith(file + ":5: services.web.hostname must be a string");
  }

  /** Creates a stack as {@code docker stack deploy} does, plus a service outside any stack. */
  private void shop() {
    Map<String, String> labels = Map.of("com.docker.stack.namespace", "shop");
    for (String name : new String[] {"shop_web", "shop_db", "alone"}) {
      Service.Builder service = Service.newBuilder().setId(name + "-id");
      service.getSpecBuilder().getReplicatedBuilder().setReplicas(2);
      service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("nginx");
      service.getSpecBuilder().getAnnotationsBuilder().setName(name).putAllLabels(name.equals("alone") ? Map.of() : labels);
      line.control.services.add(service.build());
      Task.Builder task = Task.newBuilder().setId(name + "-task").setServiceId(name + "-id").setSlot(1);
      task.getServiceAnnotationsBuilder().setName(name);
      task.getStatusBuilder().setState(TaskState.RUNNING);
      line.control.tasks.add(task.build());
    }
    Network.Builder network = Network.newBuilder().setId("net-id");
    network.getSpecBuilder().getAnnotationsBuilder().setName("shop_default").putAllLabels(labels);
    line.control.networks.add(network.build());
    Secret.Builder secret = Secret.newBuilder().setId("secret-id");
    secret.getSpecBuilder().getAnnotationsBuilder().setName("shop_password").putAllLabels(labels);
    line.control.secrets.add(secret.build());
    Config.Builder config = Config.newBuilder().setId("config-id");
    config.getSpecBuilder().getAnnotationsBuilder().setName("shop_site").putAllLabels(labels);
    line.control.configs.add(config.build());
  }

  @Test
  @Tag("compose-files-1")
  void stacksAreListedByTheirLabel() {
    shop();

    assertThat(line.shows("stack", "ls").lines().map(String::stripTrailing)).containsExactly(
        "Name  Services", "----  --------", "shop  2");
    assertThat(line.shows("stack", "ls", "--format", "json")).contains("\"name\"", "shop", "\"services\"");
    assertThat(line.shows("stack", "services", "shop").lines().map(String::stripTrailing)).containsExactly(
        "ID           Name      Mode        Replicas  Image  Ports",
        "--           ----      ----        --------  -----  -----",
        "shop_db-id   shop_db   replicated  1/2       nginx",
        "shop_web-id  shop_web  replicated  1/2       nginx");
    assertThat(line.shows("stack", "ps", "shop", "--format", "{{.Name}}")).isEqualTo("shop_db.1\nshop_web.1\n");
    line.fails("stack shpo not found: did you mean shop?", "stack", "ps", "shpo");
    line.fails("stack shpo not found: did you mean shop?", "stack", "services", "shpo");
  }

  @Test
  @Tag("compose-files-48")
  void removingAStackLeavesVolumesAndOthers() {
    shop();

    assertThat(line.shows("stack", "rm", "shop")).isEqualTo("""
        Removing service shop_db
        Removing service shop_web
        Removing secret shop_password
        Removing config shop_site
        Removing network shop_default
        """);
    assertThat(line.control.changes).containsExactly(
        RemoveServiceRequest.newBuilder().setServiceId("shop_db-id").build(),
        RemoveServiceRequest.newBuilder().setServiceId("shop_web-id").build(),
        RemoveSecretRequest.newBuilder().setSecretId("secret-id").build(),
        RemoveConfigRequest.newBuilder().setConfigId("config-id").build(),
        RemoveNetworkRequest.newBuilder().setNetworkId("net-id").build());
    line.shows("stack", "rm", "other");
    assertThat(line.err).isEqualTo("Nothing found in stack: other\n");
  }

  @Test
  void removalWaitsUntilTasksHaveLeftTheNetwork() {
    shop();
    AtomicInteger refusals = new AtomicInteger(2);
    line.control.refusal = Status.FAILED_PRECONDITION.withDescription("in use by task");
    line.control.refused = request -> request instanceof RemoveNetworkRequest && refusals.getAndDecrement() > 0;
    assertThat(line.shows("stack", "rm", "shop")).endsWith("Removing network shop_default\n");
    assertThat(line.control.changes).hasSize(5);

    line.control.refused = request -> request instanceof RemoveNetworkRequest;
    line.fails("not all of stack shop was removed: network shop_default: in use by task", "stack", "rm", "shop");
  }
}
