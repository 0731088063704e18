package io.swarmd.simulation.data;

import io.swarmd.simulation.data.DataTable.Client;
import io.swarmd.simulation.data.DataTable.Kind;
import io.swarmd.simulation.data.DataTable.Operation;
import io.swarmd.testtools.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every kind of mount, by every client, through every operation. */
class DataTableTest {

  @TempDir private Path directory;

  static Stream<Arguments> rows() {
    return Stream.of(Kind.values()).flatMap(kind -> Stream.of(Client.values()).map(client -> Arguments.of(kind, client)));
  }

  @ParameterizedTest
  @MethodSource("rows")
  @Tag("longer")
  void taskSeesItsLastWriteOrWaits(Kind kind, Client client) {
    run(new DataTable(1, kind, client, directory), List.of(Operation.values()));
  }

  @Test
  @Tag("longer")
  @Tag(Seeds.TAG)
  void soItDoesInRandomSequences() throws IOException {
    for (long seed : Seeds.first(20)) {
      Random random = new Random(seed);
      Supplier<Operation> any = () -> any(Operation.values(), random);
      DataTable table = new DataTable(seed, any(Kind.values(), random), any(Client.values(), random),
          Files.createDirectory(directory.resolve("seed-" + seed)));
      run(table, Stream.generate(any).limit(8).toList());
    }
  }

  private static <T> T any(T[] values, Random random) {
    return values[random.nextInt(values.length)];
  }

  private static void run(DataTable table, List<Operation> operations) {
    for (int done = 0; done < operations.size(); done++) {
      try {
        table.apply(operations.get(done));
      } catch (AssertionError failure) {
        throw new AssertionError(table + " in " + operations.subList(0, done + 1) + ": " + failure.getMessage(), failure);
      }
    }
  }
}
