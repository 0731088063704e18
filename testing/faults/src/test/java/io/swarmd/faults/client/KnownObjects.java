package io.swarmd.faults.client;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.ObjectKind;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.Request;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;

/** The objects that clients saw last, from which all clients choose. Thread-safe. */
final class KnownObjects {

  private static final BinaryOperator<ObjectState> LATER = (one, other) -> one.version() < other.version() ? other : one;

  private final Map<String, ObjectState> latest = new ConcurrentHashMap<>();

  List<ObjectState> of(ObjectKind kind) {
    return latest.values().stream().filter(object -> object.kind() == kind).toList();
  }

  void learn(Request request, Answer answer) {
    switch (answer) {
      case Answer.Shown(ObjectState object) -> latest.merge(object.id(), object, LATER);
      case Answer.Listed(List<ObjectState> objects) -> objects.forEach(this::listed);
      case Answer.Removed removed -> request.about().ifPresent(latest::remove);
      case Answer.Refused refused when refused.code().equals("NOT_FOUND") ->
          request.about().ifPresent(latest::remove);
      case Answer.Refused refused -> { }
    }
  }

  /** A list does not bring back an object that was removed meanwhile. */
  private void listed(ObjectState object) {
    if (object.kind().comesAndGoes()) {
      latest.computeIfPresent(object.id(), (id, before) -> LATER.apply(before, object));
    } else {
      latest.merge(object.id(), object, LATER);
    }
  }
}
