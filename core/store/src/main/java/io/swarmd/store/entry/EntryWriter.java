package io.swarmd.store.entry;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Config;
import io.swarmd.api.Secret;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StateDigest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Encodes the transactions of one entry. An entry holds the format, the version and digest of the state it was built on, the
 * number of transactions, and for each transaction its time and its writes. A created object is written in full, an updated one
 * as its changed fields, a deleted one as its id. Versions and times of objects are not written: they follow from the
 * transaction. A shared value ({@link Shape}) is written in full at its first use, and as a number afterwards.
 */
public final class EntryWriter {

  /** The format written here; {@link EntryReader} refuses all others. */
  static final int FORMAT = 2;
  static final int CREATE = 1;
  static final int UPDATE = 2;
  static final int DELETE = 3;
  /** Marks a value that has no number yet. */
  static final int NEW_VALUE = 0;
  /** The most that a change takes beyond the size of its object: kind, table, id, changed fields and numbers. */
  private static final int CHANGE_OVERHEAD_BYTES = 128;
  private static final int HEADER_BYTES = 64;
  /** The most that an edit adds to an object. */
  private static final int EDIT_GROWTH_BYTES = 16 << 10;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
  private final CodedOutputStream out = CodedOutputStream.newInstance(bytes);
  private final Map<Object, Integer> numbers = new HashMap<>();

  private EntryWriter() {}

  /** Encodes consecutive transactions, the first of them based on this version and digest. */
  public static byte[] encode(long baseVersion, StateDigest base, List<ChangeSet> transactions) {
    EntryWriter writer = new EntryWriter();
    try {
      writer.write(baseVersion, base, transactions);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return writer.bytes.toByteArray();
  }

  /** An upper bound for the encoded size of a transaction's changes, in bytes; cheap, as messages cache their sizes. */
  public static long sizeBound(List<Change<?>> changes) {
    long size = HEADER_BYTES;
    for (Change<?> change : changes) {
      size += CHANGE_OVERHEAD_BYTES + (change instanceof Change.Deleted ? 0 : change.object().getSerializedSize());
      if (change instanceof Change.Updated<?> updated) {
        size -= unchangedData(updated.old(), updated.object());
      }
    }
    return size;
  }

  /** New data for a secret or config marks all its old versions in the same transaction. Their data is not written again. */
  private static int unchangedData(Message old, Message now) {
    return switch (now) {
      case Secret secret when secret.getSpec().equals(((Secret) old).getSpec()) -> secret.getSpec().getData().size();
      case Config config when config.getSpec().equals(((Config) old).getSpec()) -> config.getSpec().getData().size();
      default -> 0;
    };
  }

  /**
   * An upper bound for the encoded size of a unit, in bytes.
   *
   * @param head has the objects that the unit edits
   */
  public static long sizeBound(Unit unit, StoreView head) {
    long size = sizeBound(unit);
    for (Unit.Write write : unit.writes()) {
      if (write instanceof Unit.Edit<?> edit) {
        size += head.get(edit.table(), edit.id()).map(Message::getSerializedSize).orElse(0);
      }
    }
    return size;
  }

  /** The same without the objects that the unit edits. */
  public static long sizeBound(Unit unit) {
    long size = HEADER_BYTES;
    for (Unit.Write write : unit.writes()) {
      size += CHANGE_OVERHEAD_BYTES + switch (write) {
        case Unit.Create<?> create -> create.object().getSerializedSize();
        case Unit.Update<?> update -> update.object().getSerializedSize();
        case Unit.Edit<?> edit -> EDIT_GROWTH_BYTES;
        case Unit.Delete<?> delete -> 0;
        case Unit.Expect<?> expect -> 0;
        case Unit.Require require -> 0;
      };
    }
    return size;
  }

  private void write(long baseVersion, StateDigest base, List<ChangeSet> transactions) throws IOException {
    out.writeUInt32NoTag(FORMAT);
    out.writeUInt64NoTag(baseVersion);
    out.writeFixed64NoTag(base.high());
    out.writeFixed64NoTag(base.low());
    out.writeUInt32NoTag(transactions.size());
    for (ChangeSet transaction : transactions) {
      Timestamp time = time(transaction.changes());
      out.writeInt64NoTag(time.getSeconds());
      out.writeInt32NoTag(time.getNanos());
      out.writeUInt32NoTag(transaction.changes().size());
      for (Change<?> change : transaction.changes()) {
        writeChange(change);
      }
    }
    out.flush();
  }

  /** Every object that the transaction stamped has its time; a transaction that only deletes needs none. */
  private static Timestamp time(List<Change<?>> changes) {
    for (Change<?> change : changes) {
      if (!(change instanceof Change.Deleted)) {
        return updatedAt(change);
      }
    }
    return Timestamp.getDefaultInstance();
  }

  private static <T extends Message> Timestamp updatedAt(Change<T> change) {
    return change.table().meta(change.object()).getUpdatedAt();
  }

  private void writeChange(Change<?> change) throws IOException {
    switch (change) {
      case Change.Created<?> created -> {
        writeHead(CREATE, created.table());
        writeMessage(created.object(), field -> true);
      }
      case Change.Updated<?> updated -> {
        writeHead(UPDATE, updated.table());
        out.writeStringNoTag(updated.id());
        List<FieldDescriptor> changed = changedFields(updated.old(), updated.object());
        out.writeUInt32NoTag(changed.size());
        for (FieldDescriptor field : changed) {
          out.writeUInt32NoTag(field.getNumber());
        }
        writeMessage(updated.object(), changed::contains);
      }
      case Change.Deleted<?> deleted -> {
        writeHead(DELETE, deleted.table());
        out.writeStringNoTag(deleted.id());
      }
    }
  }

  private void writeHead(int kind, Table<?> table) throws IOException {
    out.writeUInt32NoTag(kind);
    out.writeUInt32NoTag(table.number());
  }

  private static List<FieldDescriptor> changedFields(Message old, Message now) {
    FieldDescriptor meta = Shape.of(now).meta().orElse(null);
    List<FieldDescriptor> changed = new ArrayList<>();
    for (FieldDescriptor field : now.getDescriptorForType().getFields()) {
      if (field != meta && !Shape.same(old, now, field)) {
        changed.add(field);
      }
    }
    return changed;
  }

  /** Writes the selected fields of a message: plain fields as protobuf does, then the fields with shared parts. */
  private void writeMessage(Message message, Predicate<FieldDescriptor> wanted) throws IOException {
    Shape shape = Shape.of(message);
    Message.Builder plain = message.newBuilderForType().setUnknownFields(message.getUnknownFields());
    for (FieldDescriptor field : shape.plain()) {
      if (wanted.test(field) && Shape.isSet(message, field)) {
        plain.setField(field, message.getField(field));
      }
    }
    out.writeMessageNoTag(plain.buildPartial());
    List<Shape.Part> parts = new ArrayList<>();
    for (Shape.Part part : shape.shared()) {
      if (wanted.test(part.field()) && part.isIn(message)) {
        parts.add(part);
      }
    }
    out.writeUInt32NoTag(parts.size());
    for (Shape.Part part : parts) {
      out.writeUInt32NoTag(part.field().getNumber());
      writePart(part, message.getField(part.field()));
    }
  }

  private void writePart(Shape.Part part, Object value) throws IOException {
    List<?> values = part.field().isRepeated() ? (List<?>) value : List.of(value);
    out.writeUInt32NoTag(values.size());
    for (Object element : values) {
      if (part.kind() == Shape.Kind.COMPOSED) {
        writeMessage((Message) element, field -> true);
      } else {
        writeShared(element);
      }
    }
  }

  private void writeShared(Object value) throws IOException {
    Integer number = numbers.putIfAbsent(value, numbers.size() + 1);
    if (number != null) {
      out.writeUInt32NoTag(number);
      return;
    }
    out.writeUInt32NoTag(NEW_VALUE);
    if (value instanceof Message message) {
      out.writeMessageNoTag(message);
    } else {
      out.writeStringNoTag((String) value);
    }
  }
}
