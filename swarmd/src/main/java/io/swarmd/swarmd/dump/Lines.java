package io.swarmd.swarmd.dump;

import com.google.protobuf.Any;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Int32Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import io.swarmd.api.Cluster;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.AccessToken;
import io.swarmd.model.access.Policy;
import io.swarmd.raftstore.LoggedEntry;
import io.swarmd.raftstore.state.StoredState;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Table;
import io.swarmd.store.access.AuditNote;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Prints each dumped item as one line of JSON.
 *
 * @param shown removes what must not be printed from an object
 */
record Lines(UnaryOperator<Message> shown) {

  static Lines of(boolean redacted) {
    return new Lines(object -> redacted ? Redaction.of(withoutUserCa(object)) : withoutDigests(withoutUserCa(object)));
  }

  private static Message withoutUserCa(Message object) {
    return object instanceof Cluster cluster ? cluster.toBuilder().clearUserCa().build() : object;
  }

  /** Nobody who looks for a fault needs the digests of the access policy's tokens. */
  private static Message withoutDigests(Message object) {
    if (!(object instanceof Resource stored && stored.getId().equals(Policy.ID))) {
      return object;
    }
    AccessPolicy.Builder policy = Policy.of(stored).message().toBuilder();
    policy.getTokensBuilderList().forEach(AccessToken.Builder::clearSha256);
    return policy.getTokensCount() == 0 ? stored : new Policy(policy.build()).toResource(Optional.of(stored));
  }

  String entry(LoggedEntry entry) {
    String head = "{\"index\":" + entry.index() + ",\"term\":" + entry.term() + ",\"kind\":"
        + text(entry.kind().name().toLowerCase(Locale.ROOT));
    return switch (entry.kind()) {
      case CHANGES -> head + ",\"transactions\":[" + entry.transactions().stream().map(this::transaction)
          .collect(Collectors.joining(",")) + "]}";
      case MEMBERS -> head + ",\"members\":[" + entry.members().stream().map(Lines::text)
          .collect(Collectors.joining(",")) + "]}";
      case SKIPPED, EARLIER, OTHER -> head + "}";
    };
  }

  /** Leaves out the notes for the audit log: they name users and their addresses. */
  private String transaction(ChangeSet transaction) {
    return "{\"version\":" + transaction.version() + ",\"changes\":[" + transaction.changes().stream()
        .filter(change -> !AuditNote.isNoteChange(change)).map(this::change).collect(Collectors.joining(",")) + "]}";
  }

  private String change(Change<?> change) {
    String what = switch (change) {
      case Change.Created<?> created -> "created";
      case Change.Updated<?> updated -> "updated";
      case Change.Deleted<?> deleted -> "deleted";
    };
    return "{\"change\":" + text(what) + "," + fields(change.table(), change.object()) + "}";
  }

  String state(StoredState state) {
    return "{\"term\":" + state.position().term() + ",\"index\":" + state.position().index() + ",\"version\":"
        + state.position().version() + ",\"objects\":" + state.objects().size() + "}";
  }

  String object(Table<?> table, Message object) {
    return "{" + fields(table, object) + "}";
  }

  private String fields(Table<?> table, Message object) {
    return "\"type\":" + text(table.name()) + ",\"object\":" + ObjectJson.of(shown.apply(object));
  }

  private static String text(String value) {
    return "\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  /**
   * Prints objects as JSON in one line. Payloads have types that only their users know; they are printed as type and bytes,
   * because the library would reject the whole object.
   */
  private static final class ObjectJson {

    private static final JsonFormat.Printer PRINTER = JsonFormat.printer().omittingInsignificantWhitespace()
        .usingTypeRegistry(TypeRegistry.newBuilder().add(Int32Value.getDescriptor()).build());

    private final List<Any> payloads = new ArrayList<>();

    private ObjectJson() {}

    static String of(Message object) {
      try {
        return new ObjectJson().print(object);
      } catch (InvalidProtocolBufferException impossible) {
        throw new IllegalStateException("a payload was left", impossible);
      }
    }

    /**
     * Prints numbers in place of payloads, and then replaces these by the payloads; no user's text can look like such a number.
     */
    private String print(Message object) throws InvalidProtocolBufferException {
      String text = PRINTER.print(numbered(object));
      for (int number = 0; number < payloads.size(); number++) {
        text = text.replace(PRINTER.print(standIn(number)), json(payloads.get(number)));
      }
      return text;
    }

    private static Any standIn(int number) {
      return Any.pack(Int32Value.of(number));
    }

    private Message numbered(Message message) {
      if (message instanceof Any payload) {
        payloads.add(payload);
        return standIn(payloads.size() - 1);
      }
      Message.Builder numbered = message.toBuilder();
      for (FieldDescriptor field : message.getAllFields().keySet()) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()) {
          number(numbered, field);
        }
      }
      return numbered.build();
    }

    private void number(Message.Builder message, FieldDescriptor field) {
      if (field.isRepeated()) {
        for (int index = 0; index < message.getRepeatedFieldCount(field); index++) {
          message.setRepeatedField(field, index, numbered((Message) message.getRepeatedField(field, index)));
        }
      } else {
        message.setField(field, numbered((Message) message.getField(field)));
      }
    }

    private static String json(Any payload) throws InvalidProtocolBufferException {
      return "{\"@type\":" + PRINTER.print(StringValue.of(payload.getTypeUrl())) + ",\"value\":"
          + PRINTER.print(BytesValue.of(payload.getValue())) + "}";
    }
  }
}
