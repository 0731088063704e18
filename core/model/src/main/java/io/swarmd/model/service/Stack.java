package io.swarmd.model.service;

import io.swarmd.api.Annotations;

/** Reads an object's stack from the label that Docker clients set. */
public final class Stack {

  public static final String LABEL = "com.docker.stack.namespace";

  private Stack() {}

  /** The name of the stack; empty when the object belongs to none. */
  public static String of(Annotations object) {
    return object.getLabelsOrDefault(LABEL, "");
  }
}
