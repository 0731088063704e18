package io.swarmd.swarmctl.lookup;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.model.text.ClosestWord;
import io.swarmd.swarmctl.command.CommandException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds an object by what a user typed: an id, else a name, else the start of an id (control sheet, 17.7). */
public final class Lookup {

  private Lookup() {}

  /** Lists objects that have one of the names, or an id that starts with one of the prefixes; all objects if both are empty. */
  interface Listing<T> {
    List<T> of(List<String> names, List<String> idPrefixes);
  }

  static <T> T find(String kind, String typed, Supplier<T> byId, Listing<T> listing, Function<T, String> name) {
    return present(byId).orElseGet(() -> {
      List<T> named = listing.of(List.of(typed), List.of());
      List<T> found = named.isEmpty() && !typed.isEmpty() ? listing.of(List.of(), List.of(typed)) : named;
      if (found.isEmpty()) {
        throw unknown(kind, typed, () -> listing.of(List.of(), List.of()).stream().map(name).toList());
      }
      return single(kind, typed, found);
    });
  }

  static <T> T single(String kind, String typed, List<T> found) {
    if (found.size() > 1) {
      throw new CommandException(kind + " " + typed + " is ambiguous (" + found.size() + " matches found)");
    }
    return found.getFirst();
  }

  /** Returns empty instead of throwing when the object does not exist. */
  static <T> Optional<T> present(Supplier<T> byId) {
    try {
      return Optional.of(byId.get());
    } catch (StatusRuntimeException refused) {
      Status.Code code = refused.getStatus().getCode();
      if (code == Status.Code.NOT_FOUND || code == Status.Code.INVALID_ARGUMENT) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  /** Creates the error for an unknown object, with a suggestion for misspelt names. */
  public static CommandException unknown(String kind, String typed, Supplier<List<String>> names) {
    return new CommandException(kind + " " + typed + " not found"
        + ClosestWord.to(typed, names.get()).map(name -> ": did you mean " + name + "?").orElse(""));
  }
}
