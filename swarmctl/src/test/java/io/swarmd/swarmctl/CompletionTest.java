package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Suggestions for incomplete command lines, as the shells' scripts request them. */
class CompletionTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @BeforeEach
  void fill() {
    for (String name : List.of("alpha", "beta")) {
      Node.Builder node = Node.newBuilder().setId("id-of-" + name);
      node.getDescriptionBuilder().setHostname(name);
      line.control.nodes.add(node.build());
    }
    Secret.Builder secret = Secret.newBuilder().setId("s");
    secret.getSpecBuilder().getAnnotationsBuilder().setName("password");
    line.control.secrets.add(secret.build());
    Service.Builder service = Service.newBuilder().setId("id-of-web");
    service.getSpecBuilder().getAnnotationsBuilder().setName("shop_web").putLabels("com.docker.stack.namespace", "shop");
    line.control.services.addAll(List.of(service.build(), service.build(), Service.getDefaultInstance()));
    Task.Builder task = Task.newBuilder().setId("t1").setSlot(2);
    task.getServiceAnnotationsBuilder().setName("web");
    line.control.tasks.add(task.build());
  }

  @AfterEach
  void close() {
    line.close();
  }

  /** Splits the line at blanks; if it ends with one, the last word is empty. */
  private List<String> suggested(String typed) {
    return line.shows(Stream.concat(Stream.of("__complete", "--no-descriptions", "--"), Stream.of(typed.split(" ", -1)))
        .toArray(String[]::new)).lines().toList();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "nod | node",
      "--v | --version",
      "node --v | ''",
      "se | service secret",
      "node ins | inspect",
      "svc rollb | rollback",
      "-n --socket /x node dr | drain",
      "node inspect --no | --no-resolve",
      "node inspect a | alpha",
      "node rm alpha b | beta",
      "task inspect t | t1",
      "service create --secret pass | password",
      "watch --action create,up | create,update",
      "service update web --rm-secret=p | --rm-secret=password",
      "service create --name | --name",
      "service create --label a=b,swarmd.reb | a=b,swarmd.rebalance=true",
      "svc update web --label-add swarmd.sti | swarmd.sticky=",
      "node update alpha --label-add swarmd. | swarmd.relay=true swarmd.prune-images=true",
      "network create --label swarmd. | swarmd.reserved-addresses=",
      "node ls --format js | json",
      "node ls --format=js | --format=json",
      "node ls --format = js | json",
      "node ls --format = | table wide json",
      "secret create -f x | :files",
      "stack deploy -c x | :files",
      "stack rm s | shop",
      "service update web --update-failure-action r | rollback",
      "secret create pass | ''",
      "nowhere n | ''"})
  void nextWordsAreSuggested(String typed, String words) {
    assertThat(suggested(typed)).isEqualTo(words.isEmpty() ? List.of() : List.of(words.split(" ")));
  }

  @Test
  void suggestionsHaveDescriptions() {
    assertThat(line.shows("__complete", "--", "node", "l")).isEqualTo("ls\tList nodes\n");
    assertThat(line.shows("__complete", "--", "task", "rm", "")).isEqualTo("t1\tweb.2\n");
  }

  @Test
  void namesComeFromTheManagerOnTheCommandLine() {
    line.shows("--socket", "/one", "__complete", "--", "node", "rm", "");
    assertThat(line.connectedTo).isEqualTo("/one");
    line.shows("--socket", "/one", "__complete", "--", "--socket", "/two", "node", "rm", "");
    assertThat(line.connectedTo).isEqualTo("/two");
  }
}
