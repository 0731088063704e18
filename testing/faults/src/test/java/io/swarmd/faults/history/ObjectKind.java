package io.swarmd.faults.history;

import java.util.Locale;

/** The kinds of objects that clients use. */
public enum ObjectKind {
  SERVICE, NETWORK, SECRET, CONFIG,
  /** Nodes exist already. Clients change their labels, and managers change them too. */
  NODE;

  /** Whether clients create and remove them. */
  public boolean comesAndGoes() {
    return this != NODE;
  }

  /** Whether the API can change them. */
  public boolean canBeChanged() {
    return this != NETWORK;
  }

  /** Returns the name used by the API. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
