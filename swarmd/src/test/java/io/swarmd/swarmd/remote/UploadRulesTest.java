package io.swarmd.swarmd.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Status;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.files.Upload;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UploadRulesTest {

  private static final Policy POLICY = new Policy(AccessPolicy.newBuilder().addAdmins("erin")
      .addTeams(Team.newBuilder().setName("shop").addStacks("Shop").addMembers("alice"))
      .addTeams(Team.newBuilder().setName("pay").addStacks("pay").addStacks("shop-pay")).build());

  private static ServiceSpec service(String name, String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec.build();
  }

  @Test
  void membersCannotBuildOnTheUploadedDirectoryOfAnAdmin() {
    Rights alice = POLICY.rightsOf(User.newBuilder().setWay(User.Way.CERTIFICATE).setName("alice").build());
    ServiceSpec.Builder web = service("shop-admin_web", "nginx").toBuilder();
    web.getTaskBuilder().getContainerBuilder().addMounts(new Upload("shop-admin", "0123abcd", "000000000000").mountAt("/data"));

    assertThatThrownBy(() -> UploadRules.check("shop-admin-upload.0123abcd:111111111111", alice, Stream.of(web.build())))
        .hasMessageContaining("a service outside your teams uses that repository");
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      alice, shop-web:0123456789ab,        OK
      erin,  pay-web:0123456789ab,         OK
      alice, pay-web:0123456789ab,         PERMISSION_DENIED
      alice, shop-pay-web:0123456789ab,    PERMISSION_DENIED
      alice, shop-admin-web:0123456789ab,  PERMISSION_DENIED
      alice, shop:0123456789ab,            PERMISSION_DENIED
      alice, shop-web:latest,              INVALID_ARGUMENT
      alice, shop-x.test/web:0123456789ab, INVALID_ARGUMENT
      erin,  '',                           INVALID_ARGUMENT
      """)
  void membersUploadUnderTheirStacks(String user, String name, Status.Code expected) {
    Rights rights = POLICY.rightsOf(User.newBuilder().setWay(User.Way.CERTIFICATE).setName(user).build());

    Throwable refused = catchThrowable(() -> UploadRules.check(name, rights,
        Stream.of(service("shop_web", "shop-web:1"), service("shop-admin_web", "shop-admin-web:1"))));

    assertThat(refused == null ? Status.Code.OK : Status.fromThrowable(refused).getCode()).isEqualTo(expected);
  }
}
