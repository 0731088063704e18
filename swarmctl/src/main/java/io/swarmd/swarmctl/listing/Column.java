package io.swarmd.swarmctl.listing;

import com.google.protobuf.Timestamp;
import io.swarmd.swarmctl.text.Times;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A column of a list: a text, an age, or a text with its age.
 *
 * @param title the header; without blanks it is the field's name in templates
 * @param state whether the text is a state, which terminals show in colour
 */
record Column<R>(String title, Shown shown, boolean state, Function<R, String> text,
    Optional<Function<R, Timestamp>> since) {

  /** In which tables the column appears; templates can use all columns. */
  enum Shown { ALWAYS, WIDE, WIDE_OR_DIFFERING, BY_NAME, ON_TERMINAL, WIDE_OR_PIPED }

  boolean isInTable(boolean wide, boolean terminal, List<R> rows) {
    if (shown == Shown.WIDE_OR_DIFFERING) {
      return wide || rows.stream().map(text).filter(value -> !value.isEmpty()).distinct().count() > 1;
    }
    return shown == Shown.ALWAYS || (wide && shown == Shown.WIDE) || (terminal && shown == Shown.ON_TERMINAL)
        || ((wide || !terminal) && shown == Shown.WIDE_OR_PIPED);
  }

  String field() {
    return title.replace(" ", "");
  }

  String value(R row, Instant now) {
    String known = text.apply(row);
    return since.map(moment -> moment.apply(row)).filter(moment -> !moment.equals(Timestamp.getDefaultInstance()))
        .map(moment -> known + (known.isEmpty() ? "" : " ") + Times.relative(moment, now)).orElse(known);
  }
}
