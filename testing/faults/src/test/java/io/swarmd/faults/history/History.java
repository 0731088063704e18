package io.swarmd.faults.history;

import java.util.List;

/** All requests and answers of clients and watchers, and the managers' final states. */
public record History(List<Operation> operations, List<WatchRecord> watchings, List<Copy> copies) {

  public History {
    operations = List.copyOf(operations);
    watchings = List.copyOf(watchings);
    copies = List.copyOf(copies);
  }
}
