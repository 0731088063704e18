package io.swarmd.faults.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Saves operations for other checkers, one per line. The tab-separated columns are client, manager, start, end, request, kind,
 * ID, version, value and answer. Then follow code, reason code and text of an error, or ID, version and value of each object.
 */
public final class HistoryFile {

  private final Path file;
  private int saved;

  public HistoryFile(Path file) {
    this.file = file;
  }

  /** Appends what is new since the last call. */
  public void save(History history) {
    try {
      Files.createDirectories(file.getParent());
      Files.write(file, history.operations().stream().skip(saved).map(HistoryFile::line).toList(), StandardOpenOption.CREATE,
          saved == 0 ? StandardOpenOption.TRUNCATE_EXISTING : StandardOpenOption.APPEND);
      saved = history.operations().size();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static String line(Operation operation) {
    Request request = operation.request();
    Stream<Object> call = Stream.of(operation.client(), operation.manager(), operation.start(), operation.end(),
        request.getClass().getSimpleName(), request.kind(), request.about().orElse(""),
        request instanceof Request.Update update ? update.version() : 0, request.writes().orElse(""),
        operation.answer().getClass().getSimpleName());
    Stream<Object> answer = switch (operation.answer()) {
      case Answer.Shown(ObjectState object) -> columns(object);
      case Answer.Listed(List<ObjectState> objects) -> objects.stream().flatMap(HistoryFile::columns);
      case Answer.Removed _ -> Stream.empty();
      case Answer.Refused refused -> Stream.of(refused.code(), refused.reason(), refused.text().replaceAll("\\s", " "));
    };
    return Stream.concat(call, answer).map(String::valueOf).collect(Collectors.joining("\t"));
  }

  private static Stream<Object> columns(ObjectState object) {
    return Stream.of(object.id(), object.version(), object.value());
  }
}
