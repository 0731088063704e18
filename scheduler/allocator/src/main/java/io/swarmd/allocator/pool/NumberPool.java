package io.swarmd.allocator.pool;

import java.util.BitSet;
import java.util.OptionalInt;
import java.util.function.IntPredicate;

/**
 * A set of numbers from zero to a maximum, stored as bits up to the highest one taken. Automatic numbers come from a range. Each
 * is the next free one after the last, so that a released number is not used again until the whole range was passed.
 */
public final class NumberPool {

  private final int last;
  private final int automaticFirst;
  private final int automaticLast;
  private final BitSet taken = new BitSet();
  private int takenInRange;
  private int cursor;

  /**
   * @param last the highest valid number
   * @param automaticFirst the lowest automatic number
   * @param automaticLast the highest automatic number
   */
  public NumberPool(int last, int automaticFirst, int automaticLast) {
    this.last = last;
    this.automaticFirst = automaticFirst;
    this.automaticLast = automaticLast;
    this.cursor = automaticFirst;
  }

  public boolean exists(int number) {
    return number >= 0 && number <= last;
  }

  /** Takes this number. Returns false if it is taken or invalid. */
  public boolean take(int number) {
    if (!exists(number) || taken.get(number)) {
      return false;
    }
    taken.set(number);
    takenInRange += inRange(number) ? 1 : 0;
    return true;
  }

  /** Takes the next free number of the range; empty if there is none. */
  public OptionalInt takeNext() {
    return takeNext(number -> true);
  }

  /** Takes the next free number of the range that satisfies the condition; empty if there is none. */
  public OptionalInt takeNext(IntPredicate fit) {
    if (takenInRange > automaticLast - automaticFirst) {
      return OptionalInt.empty();
    }
    OptionalInt ahead = firstFree(cursor, automaticLast, fit);
    OptionalInt chosen = ahead.isPresent() ? ahead : firstFree(automaticFirst, cursor - 1, fit);
    chosen.ifPresent(number -> {
      take(number);
      continueAfter(number);
    });
    return chosen;
  }

  /** Looks for the next number after this one, if it is in the range. */
  public void continueAfter(int number) {
    if (inRange(number)) {
      cursor = number == automaticLast ? automaticFirst : number + 1;
    }
  }

  private OptionalInt firstFree(int from, int to, IntPredicate fit) {
    for (int number = taken.nextClearBit(from); number <= to; number = taken.nextClearBit(number + 1)) {
      if (fit.test(number)) {
        return OptionalInt.of(number);
      }
    }
    return OptionalInt.empty();
  }

  /** Releases a number; does nothing if it is free. */
  public void release(int number) {
    if (number >= 0 && taken.get(number)) {
      taken.clear(number);
      takenInRange -= inRange(number) ? 1 : 0;
    }
  }

  /** The number of taken numbers. */
  public int taken() {
    return taken.cardinality();
  }

  /** How many automatic numbers are left. */
  public int free() {
    return automaticLast - automaticFirst + 1 - takenInRange;
  }

  private boolean inRange(int number) {
    return number >= automaticFirst && number <= automaticLast;
  }
}
