package io.swarmd.model.data;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.image.ImageName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A PostgreSQL server. It converts no files, and refuses those of another major version, so trying another image is safe. Pure.
 *
 * @param majorVersion if its tag has one, such as 17 in {@code 17.2-alpine} or {@code 2.17.2-pg17}
 */
public record PostgresServer(Optional<String> majorVersion) {

  private static final Pattern WITH_EXTENSION = Pattern.compile("\\bpg(\\d+)");
  private static final Pattern PLAIN = Pattern.compile("^(\\d+)");

  /** Empty for other programs, and for an image that upgrades the files at its start. */
  public static Optional<PostgresServer> of(ServiceSpec spec) {
    ImageName image = ImageName.of(spec.getTask().getContainer().getImage());
    Database database = new Database(spec);
    if (!database.isPostgres() || image.path().contains("pgautoupgrade")) {
      return Optional.empty();
    }
    // The tag of any other image is not the server's version.
    return Optional.of(new PostgresServer(database.hasPostgresImage()
        ? number(WITH_EXTENSION, image.tag()).or(() -> number(PLAIN, image.tag())) : Optional.empty()));
  }

  private static Optional<String> number(Pattern pattern, String tag) {
    Matcher matcher = pattern.matcher(tag);
    return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  /** Whether it is known to refuse the files on which the other one runs. */
  public boolean refusesFilesOf(PostgresServer other) {
    return majorVersion.isPresent() && other.majorVersion.isPresent() && !majorVersion.equals(other.majorVersion);
  }
}
