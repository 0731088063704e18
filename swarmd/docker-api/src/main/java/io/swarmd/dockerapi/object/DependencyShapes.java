package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.ANNOTATIONS;
import static io.swarmd.dockerapi.object.CommonShapes.DRIVER;
import static io.swarmd.dockerapi.object.CommonShapes.META;

import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.dockerapi.shape.Shape;

/** JSON of secrets and configs (engine sheet, 5.9). Managers never return the data of secrets. */
public final class DependencyShapes {

  public static final Shape SECRET_SPEC = Shape.of(SecretSpec.getDefaultInstance())
      .flat("annotations", ANNOTATIONS)
      .field("Data", "data")
      .field("Driver", "driver", DRIVER)
      .field("Templating", "templating", DRIVER).build();

  public static final Shape SECRET = Shape.of(Secret.getDefaultInstance())
      .always("ID", "id")
      .flat("meta", META)
      .always("Spec", "spec", SECRET_SPEC).build();

  public static final Shape CONFIG_SPEC = Shape.of(ConfigSpec.getDefaultInstance())
      .flat("annotations", ANNOTATIONS)
      .field("Data", "data")
      .field("Templating", "templating", DRIVER).build();

  public static final Shape CONFIG = Shape.of(Config.getDefaultInstance())
      .always("ID", "id")
      .flat("meta", META)
      .always("Spec", "spec", CONFIG_SPEC).build();

  private DependencyShapes() {}
}
