package io.swarmd.interop.differential;

import static io.swarmd.testtools.Waits.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;

/** Sends each call to both swarms, and collects the differences between their responses. */
public final class Comparison {

  private final SwarmClient docker;
  private final SwarmClient swarmd;
  private final List<ExpectedDifference> expected;
  private final Set<String> unseenTopics = new TreeSet<>();
  private final List<String> unexpected = new ArrayList<>();

  public Comparison(SwarmClient docker, SwarmClient swarmd) {
    this.docker = docker;
    this.swarmd = swarmd;
    boolean isOld = docker.send(ApiCall.Role.MANAGER.get("/version")).at("/body/Version").asText().startsWith("20.");
    expected = ExpectedDifference.all().stream().filter(entry -> isOld || !entry.topic().equals(ExpectedDifference.OLD_ENGINE))
        .toList();
    expected.forEach(entry -> unseenTopics.add(entry.topic()));
  }

  List<SwarmClient> swarms() {
    return List.of(docker, swarmd);
  }

  void compare(ApiCall call) {
    compare(call, "");
  }

  /**
   * Compares a part of the responses. A read is repeated while they differ, as both swarms work in the background.
   *
   * @param fields a regular expression for the start of the JSON pointers in the body
   */
  void compare(ApiCall call, String fields) {
    List<String> found = differences(call, fields);
    // A test that has already failed does not wait again for each further difference.
    if (!found.isEmpty() && call.method().equals("GET") && unexpected.isEmpty()) {
      try {
        found = await().pollInSameThread().until(() -> differences(call, fields), List::isEmpty);
      } catch (ConditionTimeoutException lasting) {
        found = differences(call, fields);
      }
    }
    found.forEach(line -> unexpected.add(call.body().isEmpty() ? line : line + "\n    sent " + call.body()));
  }

  private List<String> differences(ApiCall call, String fields) {
    return Differences.between("", docker.masked(docker.send(call)), swarmd.masked(swarmd.send(call)))
        .filter(Pattern.compile("^/status|^/body(:|" + fields + ")").asPredicate())
        .map(line -> call.role() + " " + call.method() + " " + call.path() + " " + line)
        .filter(line -> !checkOff(line)).toList();
  }

  /** Returns whether a difference is expected. */
  private boolean checkOff(String difference) {
    Optional<ExpectedDifference> entry = expected.stream().filter(each -> each.pattern().matcher(difference).find()).findFirst();
    entry.ifPresent(seen -> unseenTopics.remove(seen.topic()));
    return entry.isPresent();
  }

  /** Repeats a call on each swarm until the response fits. */
  void awaitBoth(ApiCall call, Predicate<JsonNode> condition) {
    swarms().forEach(swarm -> await(call.target()).pollDelay(Duration.ZERO).until(() -> swarm.send(call), condition));
  }

  public List<String> unexpected() {
    return List.copyOf(unexpected);
  }

  /** The topics of the expected differences that no response has shown. */
  public Set<String> unseenTopics() {
    return Set.copyOf(unseenTopics);
  }
}
