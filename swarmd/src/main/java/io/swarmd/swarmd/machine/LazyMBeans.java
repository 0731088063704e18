package io.swarmd.swarmd.machine;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.management.MBeanServer;
import javax.management.MBeanServerBuilder;
import javax.management.MBeanServerDelegate;
import javax.management.ObjectInstance;
import javax.management.ObjectName;

/**
 * Delays the set-up of this process's JMX beans until they are first read. Ratis registers its servers there, and each start
 * would wait while Java describes all its own commands.
 */
public final class LazyMBeans extends MBeanServerBuilder {

  private static final String BUILDER = "javax.management.builder.initial";

  /** Applies to the whole process, unless it names another builder; call it before anything uses JMX. */
  public static void use() {
    if (System.getProperty(BUILDER) == null) {
      System.setProperty(BUILDER, LazyMBeans.class.getName());
    }
  }

  @Override
  public MBeanServer newMBeanServer(String domain, MBeanServer outer, MBeanServerDelegate delegate) {
    return (MBeanServer) Proxy.newProxyInstance(LazyMBeans.class.getClassLoader(), new Class<?>[] {MBeanServer.class},
        new DeferringHandler(super.newMBeanServer(domain, outer, delegate)));
  }

  private static final class DeferringHandler implements InvocationHandler {

    private final MBeanServer server;
    private final Map<ObjectName, Object> beans = new LinkedHashMap<>();
    private boolean initialized;

    private DeferringHandler(MBeanServer server) {
      this.server = server;
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      return switch (method.getName()) {
        case "registerMBean" -> register(arguments[0], (ObjectName) arguments[1]);
        case "unregisterMBean" -> unregister((ObjectName) arguments[0]);
        default -> {
          initialize();
          yield forward(method, arguments);
        }
      };
    }

    private synchronized ObjectInstance register(Object bean, ObjectName name) throws Exception {
      if (initialized || bean == null || name == null || beans.containsKey(name)) {
        initialize();
        return server.registerMBean(bean, name);
      }
      beans.put(name, bean);
      return new ObjectInstance(name, bean.getClass().getName());
    }

    private synchronized Object unregister(ObjectName name) throws Exception {
      if (beans.remove(name) == null) {
        initialize();
        server.unregisterMBean(name);
      }
      return null;
    }

    private synchronized void initialize() throws Exception {
      initialized = true;
      for (ObjectName name : beans.keySet().toArray(ObjectName[]::new)) {
        server.registerMBean(beans.remove(name), name);
      }
    }

    private Object forward(Method method, Object[] arguments) throws Throwable {
      try {
        return method.invoke(server, arguments);
      } catch (InvocationTargetException failure) {
        throw failure.getCause();
      }
    }
  }
}
