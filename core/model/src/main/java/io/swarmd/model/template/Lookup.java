package io.swarmd.model.template;

import com.google.protobuf.ByteString;

/** A function that the caller provides; it looks something up by name. */
public interface Lookup {

  /** @throws IllegalArgumentException when there is nothing with that name, with a message that says so */
  ByteString find(String name);
}
