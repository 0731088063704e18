package io.swarmd.model.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.PastLogs;
import io.swarmd.model.service.Stack;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PastTasksTest {

  @ParameterizedTest
  @CsvSource({
      "shop_web, shop, '', '', true",
      "shop_web, shop, blue, '', true",
      "shop_web, shop, blue, blue, true",
      "shop_web, shop, red, blue, false",
      "shop_web, shop, '', blue, false",
      "web, shop, blue, blue, false",
      "pay_web, pay, '', '', false",
      "Lonely, '', '', '', true",
      "other, '', '', '', false"})
  void aMemberGetsOnlyTasksThatWereCreatedForItsTeam(String service, String stack, String owner, String reader, boolean gets) {
    Task.Builder task = Task.newBuilder();
    task.getServiceAnnotationsBuilder().setName(service).putLabels(Stack.LABEL, stack);
    task.getAnnotationsBuilder().putLabels(PastTasks.TEAM, owner);
    PastLogs.Builder past = PastLogs.newBuilder().addStacks("shop").addStacks("").addServiceNames("lonely");
    if (!reader.isEmpty()) {
      past.addOnlyOfBuilder().setTeam(reader).setStack("shop");
    }

    assertThat(PastTasks.selects(past.build(), PastTasks.names(task.build()))).isEqualTo(gets);
  }
}
