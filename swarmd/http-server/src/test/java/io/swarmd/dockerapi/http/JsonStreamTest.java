package io.swarmd.dockerapi.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonStreamTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "1.51 | | application/json", "1.52 | | application/jsonl", "1.56 | */* | application/jsonl",
      "1.52 | application/json-seq, application/x-ndjson | application/json-seq",
      "1.56 | application/json-seq;q=0.5, application/x-ndjson;q=0.9 | application/x-ndjson"})
  void clientChoosesStreamFormat(String version, String accepted, String chosen) throws IOException {
    JsonStream stream = JsonStream.negotiate(new Call("/events", ApiVersion.parse(version), Map.of(), Map.of(),
        name -> Optional.ofNullable(accepted), null));
    assertThat(stream.contentType()).isEqualTo(chosen);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    stream.write(out, "{}");
    assertThat(out).hasToString(chosen.endsWith("seq") ? "\u001e{}\n" : "{}\n");
  }
}
