package io.swarmd.swarmctl.dependency;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Meta;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import java.util.List;

/** The differences between kinds of objects that share these commands. */
interface Kind<T extends Message> {

  /** Returns the name in commands and messages. */
  String name();

  /** Returns flags that only this kind has for new objects. */
  List<Flag> creationFlags();

  /** Creates an object and returns its id. */
  String create(Invocation in, Annotations annotations);

  List<T> find(Invocation in, Selection wanted);

  /** Sets the annotations, and what the flags of this kind change. Returns the id, which new data changes. */
  String update(Invocation in, T object, Annotations annotations);

  void remove(Invocation in, String id);

  String id(T object);

  Meta meta(T object);

  Annotations annotations(T object);

  /** Adds the columns that only this kind has. */
  Listing<T> withOwnColumns(Listing<T> listing);

  /** Adds the filters that only this kind has. */
  default Filters<Selection, T> withOwnFilters(Filters<Selection, T> filters) {
    return filters;
  }

  /** Returns the object for JSON output. */
  default String json(T object) {
    return Output.json(object);
  }

  /** Returns the flags for updates, other than those for labels. */
  default List<Flag> updateFlags() {
    return List.of(Payload.FILE);
  }

  /** Prints what follows the common properties. */
  void printPayload(Invocation in, T object);
}
