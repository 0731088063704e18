package io.swarmd.dockerapi.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Maps members of a JSON object to fields of a message, in both directions. Members and fields that are not listed are ignored.
 *
 * <p>Clients read an object, change it and send it back as a whole. Their JSON is merged into the stored object. Fields that
 * their version of the API does not have, or no version has, stay as they are.
 *
 * <pre>
 * Shape PLATFORM = Shape.of(Platform.getDefaultInstance())
 *     .field("Architecture", "architecture")
 *     .field("OS", "os").build();
 * </pre>
 */
public final class Shape implements Values.Located {

  private final Message empty;
  private final List<Member> members;
  private final List<String> identity;
  private final boolean settings;

  private Shape(Table table) {
    this.empty = table.empty;
    this.members = List.copyOf(table.members);
    this.identity = table.identity;
    this.settings = table.settings;
  }

  public static Table of(Message empty) {
    return new Table(empty);
  }

  public ObjectNode toJson(Message message) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    members.forEach(member -> member.write(message, json));
    return json;
  }

  /**
   * Reads a new object from a client that knows all members; fields without a member stay unset.
   *
   * @throws BodyFault when a member is malformed
   */
  public Message fromJson(JsonNode json) {
    return (Message) read(json, FieldLocation.body(Integer.MAX_VALUE));
  }

  @Override
  public JsonNode write(Object value) {
    return toJson((Message) value);
  }

  @Override
  public Object read(JsonNode json, FieldLocation place) {
    return onto(empty, json, place);
  }

  /** Keeps the fields that have no member. */
  @Override
  public Object onto(Object stored, JsonNode json, FieldLocation place) {
    if (!json.isObject()) {
      throw BodyFault.malformed(place + " must be an object");
    }
    Message.Builder builder = ((Message) stored).toBuilder();
    members.forEach(member -> member.read(json, builder, place));
    return builder.build();
  }

  @Override
  public Optional<Object> whenAbsent(Optional<Object> stored, FieldLocation place) {
    return stored.filter(was -> settings).map(was -> onto(was, JsonNodeFactory.instance.objectNode(), place))
        .filter(left -> !left.equals(empty));
  }

  @Override
  public boolean isSame(Object stored, JsonNode json) {
    JsonNode shown = write(stored);
    return !identity.isEmpty() && identity.stream().allMatch(name ->
        shown.path(name).asText().equals(Member.find(json, name).map(JsonNode::asText).orElse("")));
  }

  /** Builds a shape. */
  public static final class Table {

    private final Message empty;
    private final List<Member> members = new ArrayList<>();
    private List<String> identity = List.of();
    private boolean settings;

    private Table(Message empty) {
      this.empty = empty;
    }

    private FieldDescriptor field(String name) {
      FieldDescriptor field = empty.getDescriptorForType().findFieldByName(name);
      if (field == null) {
        throw new IllegalArgumentException(empty.getDescriptorForType().getName() + " has no field " + name);
      }
      return field;
    }

    /** Adds a member that is left out when its field is empty. */
    public Table field(String json, String field) {
      return field(json, field, Values.of(field(field)));
    }

    /** Adds a member with its own conversion or shape. */
    public Table field(String json, String field, Values values) {
      members.add(new FieldMember(json, field(field), values, Presence.WHEN_SET));
      return this;
    }

    /** Adds a duration that clients leave out when it is zero. */
    public Table span(String json, String field) {
      return field(json, field, new TimeValues.ZeroLeftOut());
    }

    /** Adds a member that is also written when its field is empty. */
    public Table always(String json, String field) {
      return always(json, field, Values.of(field(field)));
    }

    public Table always(String json, String field, Values values) {
      members.add(new FieldMember(json, field(field), values, Presence.ALWAYS));
      return this;
    }

    /** Adds a member that is null when its field is empty. */
    public Table nullable(String json, String field) {
      return nullable(json, field, Values.of(field(field)));
    }

    public Table nullable(String json, String field, Values values) {
      members.add(new FieldMember(json, field(field), values, Presence.NULL_WHEN_UNSET));
      return this;
    }

    /** Adds the members of a message field to this object itself, without a nested object. */
    public Table flat(String field, Shape shape) {
      members.add(new FlatMember(field(field), shape));
      return this;
    }

    /** Adds a read-only member. */
    public <M extends Message> Table shown(String json, Function<M, JsonNode> value) {
      members.add(new ShownMember<>(json, value));
      return this;
    }

    /** Adds a member that the cluster cannot store. Requests that set it are refused, instead of ignoring it. */
    public Table refused(String json, String why) {
      members.add(new RefusedMember(json, why));
      return this;
    }

    /** Adds a rule that can correct or refuse what was read; all members before it are in the message. */
    public <B extends Message.Builder> Table then(BiConsumer<B, FieldLocation> rule) {
      members.add(new Rule<>(rule));
      return this;
    }

    /** Adds a member with its own implementation. */
    public Table member(Member member) {
      members.add(member);
      return this;
    }

    /**
     * Marks the last member as added in this minor version of the API. When older clients leave it out, the field keeps its
     * value; when they send it anyway, it is used.
     */
    public Table since(int minor) {
      return versioned(minor, VersionedMember.NEVER, true);
    }

    /** Marks the last member as removed in this minor version of the API. */
    public Table until(int minor) {
      return versioned(0, minor, true);
    }

    /** Like {@link #since}, but ignores the member when older clients send it, as Engines do. */
    public Table onlySince(int minor) {
      return versioned(minor, VersionedMember.NEVER, false);
    }

    private Table versioned(int since, int until, boolean acceptsAlways) {
      FieldMember field = (FieldMember) members.removeLast();
      members.add(new VersionedMember(field, field.name(), since, until, acceptsAlways));
      return this;
    }

    /** Sets the members, all texts or numbers, that identify an element of a list when clients change it. */
    public Table identity(String... names) {
      identity = List.of(names);
      return this;
    }

    /**
     * Marks the message as settings: when a client leaves out the whole object, fields that its version does not have keep their
     * values.
     */
    public Table settings() {
      settings = true;
      return this;
    }

    public Shape build() {
      return new Shape(this);
    }
  }

  /** Writes and reads the members of a message field within the parent object. */
  private record FlatMember(FieldDescriptor field, Shape shape) implements Member.Located {

    @Override
    public void write(Message message, ObjectNode json) {
      shape.members.forEach(member -> member.write((Message) message.getField(field), json));
    }

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      Message part = (Message) shape.onto(builder.getField(field), json, place);
      if (builder.hasField(field) || !part.equals(shape.empty)) {
        builder.setField(field, part);
      }
    }
  }

  private record Rule<B extends Message.Builder>(BiConsumer<B, FieldLocation> rule) implements Member.Located {

    @Override
    public void write(Message message, ObjectNode json) {}

    @Override
    @SuppressWarnings("unchecked")
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      rule.accept((B) builder, place);
    }
  }

  private record ShownMember<M extends Message>(String name, Function<M, JsonNode> value) implements Member.Located {

    @Override
    @SuppressWarnings("unchecked")
    public void write(Message message, ObjectNode json) {
      JsonNode shown = value.apply((M) message);
      if (shown != null) {
        json.set(name, shown);
      }
    }

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {}
  }

  /** A member that clients know and the cluster cannot store. Only an empty value is accepted. */
  record RefusedMember(String name, String why) implements Member.Located {

    @Override
    public void write(Message message, ObjectNode json) {}

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      if (Member.find(json, name).filter(RefusedMember::saysSomething).isPresent()) {
        throw new BodyFault("invalid " + place.member(name) + ": " + why);
      }
    }

    private static boolean saysSomething(JsonNode value) {
      return value.isContainerNode() ? value.valueStream().anyMatch(RefusedMember::saysSomething)
          : !value.asText().isEmpty() && !value.equals(BooleanNode.FALSE) && !value.isNull() && !value.asText().equals("0");
    }
  }

  /**
   * A member that some versions of the API lack. When their clients leave it out, the stored value stays.
   *
   * @param since the first version with it
   * @param until the first version without it again
   * @param acceptsAlways whether to use values that other clients send anyway
   */
  record VersionedMember(Member member, String name, int since, int until, boolean acceptsAlways) implements Member.Located {

    /** For {@code until}: the member was never removed. */
    static final int NEVER = 0;

    @Override
    public void write(Message message, ObjectNode json) {
      member.write(message, json);
    }

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      boolean known = place.knows(since) && (until == NEVER || !place.knows(until));
      if (known || acceptsAlways && Member.find(json, name).isPresent()) {
        member.read(json, builder, place);
      }
    }
  }
}
