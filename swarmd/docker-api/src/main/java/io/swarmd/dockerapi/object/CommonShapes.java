package io.swarmd.dockerapi.object;

import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.api.Annotations;
import io.swarmd.api.DiscreteGenericResource;
import io.swarmd.api.Driver;
import io.swarmd.api.GenericResource;
import io.swarmd.api.Meta;
import io.swarmd.api.NamedGenericResource;
import io.swarmd.api.Platform;
import io.swarmd.api.Resources;
import io.swarmd.api.Version;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.model.text.VisibleText;

/** Parts that many objects have. */
final class CommonShapes {

  static final Shape VERSION = Shape.of(Version.getDefaultInstance()).field("Index", "index").build();

  static final Shape META = Shape.of(Meta.getDefaultInstance())
      .always("Version", "version", VERSION)
      .always("CreatedAt", "created_at")
      .always("UpdatedAt", "updated_at").build();

  static final Shape ANNOTATIONS = Shape.of(Annotations.getDefaultInstance())
      .field("Name", "name")
      .always("Labels", "labels").build();

  static final Shape DRIVER = Shape.of(Driver.getDefaultInstance())
      .field("Name", "name")
      .field("Options", "options").build();

  static final Shape PLATFORM = Shape.of(Platform.getDefaultInstance())
      .field("Architecture", "architecture")
      .field("OS", "os").build();

  static final Shape GENERIC_RESOURCE = Shape.of(GenericResource.getDefaultInstance())
      .field("NamedResourceSpec", "named_resource_spec", Shape.of(NamedGenericResource.getDefaultInstance())
          .field("Kind", "kind").field("Value", "value").build())
      .field("DiscreteResourceSpec", "discrete_resource_spec", Shape.of(DiscreteGenericResource.getDefaultInstance())
          .field("Kind", "kind").field("Value", "value").build())
      .build();

  /** Resources of a node, and reservations of a task. */
  static final Shape RESOURCES = Shape.of(Resources.getDefaultInstance())
      .field("NanoCPUs", "nano_cpus")
      .field("MemoryBytes", "memory_bytes")
      .field("GenericResources", "generic", GENERIC_RESOURCE).since(32).build();

  private CommonShapes() {}

  /** Escapes control characters in texts from other nodes, as docker prints them unchanged; null when empty. */
  static TextNode visible(String text) {
    return text.isEmpty() ? null : new TextNode(VisibleText.value(text));
  }
}
