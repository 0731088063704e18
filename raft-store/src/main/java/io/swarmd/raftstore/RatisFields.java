package io.swarmd.raftstore;

import java.io.IOException;
import java.lang.reflect.Field;

/** Reads private fields of Ratis, where it has no setting or hook. */
final class RatisFields {

  private RatisFields() {}

  /** Follows the named fields from this object. */
  static Object read(Object root, String... path) throws IOException {
    Object owner = root;
    try {
      for (String name : path) {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        owner = field.get(owner);
      }
    } catch (ReflectiveOperationException unknown) {
      throw new IOException("this version of Apache Ratis is not supported: use the one that swarmd-bom names", unknown);
    }
    return owner;
  }
}
