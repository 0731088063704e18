package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.swarmd.store.StoreView;
import io.swarmd.store.fixture.RandomRequests;
import io.swarmd.store.state.StoreState;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Any request gets a response or an error with a reason, and errors change nothing. More tries with
 * {@code -Djqwik.tries.default=20000}.
 */
@Tag("longer")
class AnyRequestTest {

  private static final int REQUESTS = 20;
  private static final Duration AT_ONCE = Duration.ofMillis(5);
  /** Errors without a code of their own (control sheet, 1.5). */
  private static final Set<String> PLAIN = Set.of("update out of sequence", "name conflicts with an existing object",
      "versions are out of order", "requested index is unavailable due to compaction");

  @Property(tries = 150)
  void everyRequestIsAnsweredOrRefusedWithAReason(@ForAll long seed) {
    try (PopulatedManager manager = new PopulatedManager()) {
      RandomRequests requests = new RandomRequests(seed, manager::objects);
      for (int count = 0; count < REQUESTS; count++) {
        MethodDescriptor<?, ?> method = requests.anyOf(manager.methods());
        Message request = requests.next(method);
        StoreView before = manager.view();
        Optional<Status> end = manager.ask(method, request, AT_ONCE);
        assertEnded(method, request, end);
        if (!end.map(Status::isOk).orElse(true)) {
          assertThat(((StoreState) manager.view()).sameObjects(before)).as(described(method, request)).isTrue();
        }
      }
    }
  }

  /** Everything but watches has to end. */
  private static void assertEnded(MethodDescriptor<?, ?> method, Message request, Optional<Status> end) {
    if (end.isEmpty()) {
      assertThat(method.getType()).as(described(method, request)).isEqualTo(MethodType.SERVER_STREAMING);
      return;
    }
    Status status = end.get();
    boolean plain = status.getCode() == Code.UNKNOWN && status.getDescription() != null
        && (PLAIN.contains(status.getDescription()) || status.getDescription().matches(
            "(?s)TaskSpec: .* is not a well-formed duration|plugin \".*\" not found"));
    assertThat(status.getCode() != Code.INTERNAL && status.getCode() != Code.UNKNOWN || plain)
        .as(status + " to " + described(method, request)).isTrue();
  }

  private static String described(MethodDescriptor<?, ?> method, Message request) {
    return method.getFullMethodName() + " with " + request;
  }
}
