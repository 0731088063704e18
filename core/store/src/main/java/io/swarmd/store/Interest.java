package io.swarmd.store;

import java.util.Set;

/**
 * The kinds of objects that a control loop uses. With assertions on, as in tests, a loop fails when it reads or writes any other
 * kind. So whoever makes a loop use a new kind must decide whether changes of that kind wake it.
 *
 * @param follows kinds whose changes wake the loop and are passed to it
 * @param looksUp kinds that it reads or writes only after something else has woken it
 */
public record Interest(Set<Table<?>> follows, Set<Table<?>> looksUp) {

  /** Every change of every kind. */
  public static final Interest EVERYTHING = in(Table.ALL.toArray(Table<?>[]::new));

  /** Follows these kinds and looks up no others. */
  public static Interest in(Table<?>... followed) {
    return new Interest(Set.of(followed), Set.of());
  }

  public Interest lookingUp(Table<?>... others) {
    return new Interest(follows, Set.of(others));
  }

  public boolean covers(Table<?> table) {
    return follows.contains(table) || looksUp.contains(table);
  }
}
