package io.swarmd.model.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.LogSearch;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogFilterTest {

  @ParameterizedTest
  @CsvSource({"error disk, true", "31m, false"})
  void searchesTheTextWithoutItsColors(String text, boolean found) {
    LogFilter filter = new LogFilter(LogSearch.newBuilder().setText(text).build());

    assertThat(filter.matches(Instant.EPOCH, ByteString.copyFromUtf8("\u001b[31mERROR\u001b[0m disk full"))).isEqualTo(found);
  }
}
