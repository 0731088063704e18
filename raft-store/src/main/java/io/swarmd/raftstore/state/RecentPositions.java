package io.swarmd.raftstore.state;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** The positions after the last applied entries, to compare with managers that are slightly behind. Thread-safe. */
final class RecentPositions {
  private static final int SIZE = 2048;

  private final AtomicReferenceArray<Position> positions = new AtomicReferenceArray<>(SIZE);

  void add(Position position) {
    positions.set(Math.floorMod(position.index(), SIZE), position);
  }

  Optional<Position> at(long index) {
    return Optional.ofNullable(positions.get(Math.floorMod(index, SIZE))).filter(position -> position.index() == index);
  }
}
