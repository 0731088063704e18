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

  private static final int MAX_QUEUED = 1024;
  private static final int RETRANSMIT_MULTIPLIER = 4;

  /** A message with retransmissions left. */
  private record QueuedMessage(String subject, byte[] message, int sent, long number) {}

  private final TreeSet<QueuedMessage> queue = new TreeSet<>(
      Comparator.comparingInt(QueuedMessage::sent).thenComparing(Comparator.comparingLong(QueuedMessage::number).reversed()));
  private final Map<String, QueuedMessage> bySubject = new HashMap<>();
  private long added;

  public void add(String subject, byte[] message) {
    put(new QueuedMessage(subject, message, 0, added++));
    if (queue.size() > MAX_QUEUED) {
      remove(queue.last());
    }
  }

  private void put(QueuedMessage waiting) {
    QueuedMessage former = bySubject.put(waiting.subject, waiting);
    if (former != null) {
      queue.remove(former);
    }
    queue.add(waiting);
  }

  private void remove(QueuedMessage waiting) {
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
   * @param availableBytes space in bytes
   * @param overhead additional bytes for each message
   * @param members the size of the cluster, which decides how often a message is sent
   */
  public List<byte[]> next(int availableBytes, int overhead, int members) {
    int times = RETRANSMIT_MULTIPLIER * (int) Math.ceil(Math.log10(members + 1.0));
    List<QueuedMessage> chosen = new ArrayList<>();
    int left = availableBytes;
    for (Iterator<QueuedMessage> all = queue.iterator(); all.hasNext() && left > overhead;) {
      QueuedMessage waiting = all.next();
      if (waiting.message.length + overhead <= left) {
        left -= waiting.message.length + overhead;
        chosen.add(waiting);
      }
    }
    for (QueuedMessage waiting : chosen) {
      remove(waiting);
      if (waiting.sent + 1 < times) {
        put(new QueuedMessage(waiting.subject, waiting.message, waiting.sent + 1, waiting.number));
      }
    }
    return chosen.stream().map(QueuedMessage::message).toList();
  }
}
