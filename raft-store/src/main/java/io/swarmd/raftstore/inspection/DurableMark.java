package io.swarmd.raftstore.inspection;

import io.swarmd.identity.file.DurableFile;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.raftstore.state.WriteFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;

/**
 * What this manager has acknowledged: the last log entry, and the last term it took part in. It is written before each answer,
 * after the log's own sync. If the log is shorter at the next start, it has lost something that others rely on. The file is not
 * synced on each update: it survives the end of the process, and after a power failure its values can be too low but never too
 * high. Thread-safe.
 */
public final class DurableMark implements AutoCloseable {

  /**
   * The acknowledged term and index.
   *
   * @param term the highest term in which an answer was given
   * @param index of the last entry; -1 before the first
   */
  public record Mark(long term, long index) {

    static final Mark START = new Mark(0, -1);
  }

  private static final int LENGTH = 2 * Long.BYTES + Integer.BYTES;

  private final Path file;
  private final FileChannel channel;
  private final ByteBuffer buffer = ByteBuffer.allocate(LENGTH);
  private Mark mark;

  private DurableMark(Path file, FileChannel channel, Mark mark) {
    this.file = file;
    this.channel = channel;
    this.mark = mark;
  }

  /** Creates the file for a manager that has acknowledged nothing yet; keeps an existing one. */
  public static void create(Path file) throws IOException {
    if (!Files.exists(file)) {
      DurableFile.write(file, encode(ByteBuffer.allocate(LENGTH), Mark.START).array(), DurableFile.PRIVATE);
    }
  }

  /**
   * Opens the file.
   *
   * @throws IOException with one clear line when it is damaged or missing
   */
  public static DurableMark open(Path file) throws IOException {
    if (!Files.exists(file)) {
      throw new DamagedState(file, "it is missing");
    }
    byte[] bytes = Files.readAllBytes(file);
    if (bytes.length != LENGTH
        || ByteBuffer.wrap(bytes).getInt(LENGTH - Integer.BYTES) != checksum(bytes)) {
      throw new DamagedState(file, "its checksum is wrong");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new DurableMark(file, FileChannel.open(file, StandardOpenOption.WRITE),
        new Mark(in.getLong(), in.getLong()));
  }

  /** The state directory that contains it. */
  public Path directory() {
    return file.getParent();
  }

  public synchronized Mark mark() {
    return mark;
  }

  /**
   * Call before an entry is acknowledged.
   *
   * @param reached returns the last entry that is certainly in the log and synced; called under this mark's lock, so that no
   *     truncation happens in between
   */
  public synchronized void acknowledging(long term, long index, LongSupplier reached) throws IOException {
    long upTo = index > mark.index() ? Math.min(index, reached.getAsLong()) : index;
    move(new Mark(Math.max(mark.term(), term), Math.max(mark.index(), upTo)));
  }

  /** Call before a vote or another answer in this term is given. */
  public synchronized void answering(long term) throws IOException {
    move(new Mark(Math.max(mark.term(), term), mark.index()));
  }

  /**
   * Call before entries from this index on are truncated because a later leader does not have them. This is synced, unlike the
   * other updates: after a power failure the mark must not be above a log that was truncated correctly.
   */
  public synchronized void truncating(long index) throws IOException {
    if (index <= mark.index() && channel.isOpen()) {
      move(new Mark(mark.term(), index - 1));
      channel.force(false);
    }
  }

  private void move(Mark next) throws IOException {
    if (next.equals(mark) || !channel.isOpen()) {
      return;
    }
    try {
      channel.write(encode(buffer.clear(), next), 0);
    } catch (IOException refused) {
      throw WriteFailure.of(directory(), "the mark of what was acknowledged", refused);
    }
    mark = next;
  }

  private static ByteBuffer encode(ByteBuffer buffer, Mark mark) {
    buffer.putLong(mark.term()).putLong(mark.index());
    return buffer.putInt(checksum(buffer.array())).flip();
  }

  private static int checksum(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, 0, LENGTH - Integer.BYTES);
    return (int) checksum.getValue();
  }

  @Override
  public synchronized void close() throws IOException {
    channel.close();
  }
}
