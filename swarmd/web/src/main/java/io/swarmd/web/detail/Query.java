package io.swarmd.web.detail;

import com.google.protobuf.Timestamp;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** Reads query parameters. Errors name the parameter. */
record Query(Call call) {

  private static final int MAX_LIMIT = 10_000;

  int limit(int absent) {
    String text = call.text("limit");
    if (text.isEmpty()) {
      return absent;
    }
    if (!text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > MAX_LIMIT) {
      throw Failure.invalid("limit: a whole number from 1 to " + MAX_LIMIT + " is expected");
    }
    return Integer.parseInt(text);
  }

  /** Returns 0 if the parameter is absent. */
  long revision(String name) {
    String text = call.text(name);
    if (text.isEmpty()) {
      return 0;
    }
    if (!text.matches("[1-9]\\d{0,17}")) {
      throw Failure.invalid(name + ": the number of a revision is expected");
    }
    return Long.parseLong(text);
  }

  Optional<Timestamp> isoTime(String name) {
    try {
      return Optional.of(call.text(name)).filter(text -> !text.isEmpty()).map(Instant::parse).map(WireTime::timestamp);
    } catch (DateTimeParseException malformed) {
      throw Failure.invalid(name + ": a time such as 2027-01-31T03:00:00Z is expected");
    }
  }
}
