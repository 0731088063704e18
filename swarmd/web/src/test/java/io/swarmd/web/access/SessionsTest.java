package io.swarmd.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class SessionsTest {

  private final Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private final Sessions sessions = new Sessions();

  @Test
  void sessionIsValidUntilItsEnd() {
    String ticket = sessions.begin(now);
    assertThat(sessions.isValid(ticket, now.plus(Sessions.MAX_AGE).minusSeconds(1))).isTrue();
    assertThat(sessions.isValid(ticket, now.plus(Sessions.MAX_AGE))).isFalse();
  }

  @Test
  void forgedSessionIsInvalid() {
    String ticket = sessions.begin(now);
    assertThat(sessions.isValid("9" + ticket, now)).isFalse();
    assertThat(sessions.isValid(new Sessions().begin(now), now)).isFalse();
    assertThat(sessions.isValid("", now)).isFalse();
    assertThat(sessions.isValid("9999999999.", now)).isFalse();
  }

  @Test
  void logoutEndsOnlyItsOwnSession() {
    String ticket = sessions.begin(now);
    String other = sessions.begin(now);
    sessions.end(ticket, now);
    assertThat(sessions.isValid(ticket, now)).isFalse();
    assertThat(sessions.isValid(other, now)).isTrue();
  }
}
