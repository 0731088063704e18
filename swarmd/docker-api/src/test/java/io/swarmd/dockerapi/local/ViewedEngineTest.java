package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.local.FakeEngine.CannedResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the Engine's responses, "shown" marks values that viewers may see, and "secret" the others. */
@Timeout(TEST_SECONDS)
@Tag("teams-35")
class ViewedEngineTest {

  private static FakeEngine engine(String path, String json) throws IOException {
    return new FakeEngine("1.41", Map.of("GET " + path, new CannedResponse(200, json.replace('\'', '"'))));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      /containers/json   | [{'Names':['shown'],'Command':'secret','Labels':{'ofelia.job-exec.a.command':'secret'}}]
      /containers/a/json | {'Path':'secret','Args':['secret'],'Config':{'Env':['secret'],'Cmd':['secret'],'Image':'shown'}}
      /containers/a/json | {'State':{'Error':'secret','Health':{'Status':'shown','Log':['secret']}},'OfLaterEngine':'secret'}
      /containers/a/json | {'HostConfig':{'NetworkMode':'shown','LogConfig':{'token':'secret'},'Mounts':[{'o':'secret'}]}}
      /containers/a/json | {'Config':{'Healthcheck':{'Test':['secret']},'Labels':{'a':'shown','ofelia.x.environment':'secret'}}}
      /images/json       | [{'RepoTags':['shown'],'History':['secret']}]
      /images/a/json     | {'Id':'shown','Config':{'Env':['secret'],'Entrypoint':['secret']},'ContainerConfig':{'Cmd':['secret']}}
      /volumes           | {'Volumes':[{'Name':'shown','Options':{'o':'password=secret'}}]}
      /volumes/a         | {'Name':'shown','Options':{'o':'password=secret'},'Status':{'a':'secret'}}
      /networks          | [{'Name':'shown','Options':{'token':'secret'}}]
      /info              | {'Name':'shown','HttpProxy':'http://secret@proxy','Swarm':{'a':'secret'}}
      """)
  void contentsAreLeftOut(String path, String answer) throws IOException {
    try (FakeEngine engine = engine(path, answer)) {
      assertThat(engine.asLocal().viewed().show(path).orElseThrow().toString()).contains("shown").doesNotContain("secret");
      assertThat(engine.asLocal().show(path).orElseThrow().toString()).contains("secret");
    }
  }

  @Test
  void unknownResponseTypeIsEmpty() throws IOException {
    try (FakeEngine engine = engine("/secrets", "[{'Id':'secret'}]")) {
      assertThat(engine.asLocal().viewed().show("/secrets").orElseThrow()).hasToString("[{}]");
    }
  }

  @Test
  void eventsLackTheCommandsOfExecs() throws IOException {
    List<String> lines = new ArrayList<>();
    try (FakeEngine engine = engine("/events", """
        {'status':'exec_start: sh secret','Action':'exec_start: sh secret','Actor':{'Attributes':{'ofelia.a.command':'secret'}}}
        secret
        {'Action':'health_status: healthy'}
        """); Following events = engine.asLocal().viewed().follow("/events", lines::add)) {
      events.await();
    }
    assertThat(lines).containsExactly("{\"status\":\"exec_start\",\"Action\":\"exec_start\",\"Actor\":{\"Attributes\":{}}}",
        "{\"Action\":\"health_status: healthy\"}");
  }

  @Test
  void onlyReadsReachTheEngine() throws IOException {
    try (FakeEngine engine = engine("/info", "{}")) {
      for (String method : List.of("POST", "PUT", "DELETE")) {
        assertThatThrownBy(() -> engine.asLocal().viewed().ask(method, "/volumes/a", Optional.empty()))
            .isInstanceOfSatisfying(Failure.class, refusal -> assertThat(refusal.status()).isEqualTo(403));
      }
      assertThat(engine.requests()).isEmpty();
    }
  }
}
