package io.swarmd.swarmd.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.MBeanServer;
import javax.management.MBeanServerBuilder;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class LazyMBeansTest {

  private final MBeanServerBuilder builder = new LazyMBeans();
  private final MBeanServer server = builder.newMBeanServer("test", null, builder.newMBeanServerDelegate());
  private final Part part = new Part();

  public interface PartMXBean {
    int getSize();
  }

  public static final class Part implements PartMXBean {
    private int asked;

    @Override
    public int getSize() {
      return ++asked;
    }
  }

  private static ObjectName name(String name) throws Exception {
    return new ObjectName("test:name=" + name);
  }

  @Test
  void queryFindsAllBeans() throws Exception {
    server.registerMBean(part, name("early"));
    assertThat(server.getAttribute(name("early"), "Size")).isEqualTo(1);
    server.registerMBean(new Part(), name("late"));
    assertThat(server.queryNames(name("*"), null)).containsExactlyInAnyOrder(name("early"), name("late"));
    assertThat(part.asked).isEqualTo(1);
  }

  @Test
  void unregisteredBeanIsRemoved() throws Exception {
    server.registerMBean(part, name("early"));
    server.unregisterMBean(name("early"));
    assertThat(server.isRegistered(name("early"))).isFalse();
    assertThatExceptionOfType(InstanceNotFoundException.class).isThrownBy(() -> server.unregisterMBean(name("early")));
  }

  @Test
  void rejectsSameCallsAsJdk() throws Exception {
    server.registerMBean(part, name("one"));
    assertThatExceptionOfType(InstanceAlreadyExistsException.class).isThrownBy(() -> server.registerMBean(part, name("one")));
    assertThat(server.getAttribute(name("one"), "Size")).isEqualTo(1);
    assertThatExceptionOfType(InstanceNotFoundException.class).isThrownBy(() -> server.getAttribute(name("none"), "Size"));
  }
}
