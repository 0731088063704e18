package io.swarmd.swarmctl.volume;

import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** Reads the time up to which a command takes a backup. */
public final class BackupTime {

  public static final Flag FLAG =
      Flag.text("--at", "use the last backup up to this time, such as 2027-01-31T03:00:00Z or 2027-01-31 (UTC)");

  private BackupTime() {}

  /** A date includes the whole day. */
  static Optional<Instant> parse(String typed) {
    try {
      String text = typed.contains(":") ? typed.replaceFirst(" ", "T") : typed + "T23:59:59";
      return Optional.of(OffsetDateTime.parse(text.matches(".*T[0-9:.]+") ? text + "Z" : text).toInstant());
    } catch (DateTimeParseException unreadable) {
      return Optional.empty();
    }
  }

  /** Empty without the flag. */
  public static Optional<Instant> of(Invocation in) {
    if (!in.given(FLAG.name())) {
      return Optional.empty();
    }
    return Optional.of(parse(in.text(FLAG.name()).strip())
        .orElseThrow(() -> new UsageException(FLAG.name() + ": write a time such as 2027-01-31T03:00:00Z, or a day")));
  }
}
