package io.swarmd.agent.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferProgressTest {

  @Test
  void reportsProgressEveryTenSeconds() {
    long[] seconds = {0};
    List<String> heard = new ArrayList<>();
    TransferProgress progress =
        new TransferProgress("myapp:1", 223_000_000, heard::add, () -> seconds[0] * 1_000_000_000);
    for (; seconds[0] < 13; seconds[0]++) {
      progress.add(10_000_000, "w2");
    }
    assertThat(heard).containsExactly("myapp:1 from w2: 30 of 223 MB", "myapp:1 from w2: 130 of 223 MB");
  }
}
