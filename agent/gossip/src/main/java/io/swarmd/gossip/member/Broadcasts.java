package io.swarmd.gossip.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Messages that wait to be gossiped. Each is sent several times, to random members. Those sent least often come first, then the
 * newest. A message replaces an earlier one with the same subject. When the queue is full, the message sent most often is
 * dropped.
 */
public final class Broadcasts {

  private static final int MOST = 1024;
  private static final int TIMES = 4;

  /** A message with retransmissions left. */
  private record Waiting(String subject, byte[] message, int sent, long number) {}

  private final TreeSet<Waiting> queue = new TreeSet<>(
      Comparator.comparingInt(Waiting::sent).thenComparing(Comparator.comparingLong(Waiting::number).reversed()));
  private final Map<String, Waiting> bySubject = new HashMap<>();
  private long added;

  public void add(String subject, byte[] message) {
    put(new Waiting(subject, message, 0, added++));
    if (queue.size() > MOST) {
      remove(queue.last());
    }
  }

  private void put(Waiting waiting) {
    Waiting former = bySubject.put(waiting.subject, waiting);
    if (former != null) {
      queue.remove(former);
    }
    queue.add(waiting);
  }

  private void remove(Waiting waiting) {
    queue.remove(waiting);
    bySubject.remove(waiting.subject);
  }

  public int size() {
    return queue.size();
  }

  public boolean isEmpty() {
    return queue.isEmpty();
  }

  /**
   * Returns the messages for one member, and counts them as sent.
   *
   * @param room space in bytes
   * @param overhead additional bytes for each message
   * @param members the size of the cluster, which decides how often a message is sent
   */
  public List<byte[]> next(int room, int overhead, int members) {
    int times = TIMES * (int) Math.ceil(Math.log10(members + 1.0));
    List<Waiting> chosen = new ArrayList<>();
    int left = room;
    for (Iterator<Waiting> all = queue.iterator(); all.hasNext() && left > overhead;) {
      Waiting waiting = all.next();
      if (waiting.message.length + overhead <= left) {
        left -= waiting.message.length + overhead;
        chosen.add(waiting);
      }
    }
    for (Waiting waiting : chosen) {
      remove(waiting);
      if (waiting.sent + 1 < times) {
        put(new Waiting(waiting.subject, waiting.message, waiting.sent + 1, waiting.number));
      }
    }
    return chosen.stream().map(Waiting::message).toList();
  }
}
