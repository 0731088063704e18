package io.swarmd.identity.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorityFailureTest {

  @ParameterizedTest
  @CsvSource({
      "UNKNOWN, The swarm does not have a leader., the request to m1:2377 failed",
      "INTERNAL, The store is closed., the request to m1:2377 failed",
      "UNIMPLEMENTED, Method not found, the server at m1:2377 is not a manager of a swarm"})
  void onlyAMissingMethodShowsThatAServerIsNoManager(Status.Code code, String description, String summary) {
    AuthorityFailure failure = AuthorityFailure.of("m1:2377", code.toStatus().withDescription(description).asException());

    assertThat(failure).hasMessage(summary + ": " + description);
  }
}
