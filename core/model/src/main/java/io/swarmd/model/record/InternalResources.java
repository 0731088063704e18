package io.swarmd.model.record;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import java.util.Optional;

/** Resources that swarmd keeps for itself, each with one message as its payload. Pure. */
public final class InternalResources {

  private InternalResources() {}

  /** The store accepts a resource only if an extension has the name of its kind. */
  public static Extension extension(String kind, String description) {
    return Extension.newBuilder().setId(kind).setAnnotations(Annotations.newBuilder().setName(kind)).setDescription(description)
        .build();
  }

  /** @param none the result if nothing is stored */
  public static <T extends Message> T read(Optional<Resource> stored, T none) {
    try {
      return stored.isEmpty() ? none : stored.get().getPayload().unpackSameTypeAs(none);
    } catch (InvalidProtocolBufferException malformed) {
      throw new UnreadableRecordException(stored.get().getId());
    }
  }

  /** The resource to store, with the version of the one that it replaces. */
  public static Resource with(String kind, String id, String name, Message content, Optional<Resource> stored) {
    return stored.map(Resource::toBuilder)
        .orElseGet(() -> Resource.newBuilder().setId(id).setKind(kind).setAnnotations(Annotations.newBuilder().setName(name)))
        .setPayload(Any.pack(content)).build();
  }
}
