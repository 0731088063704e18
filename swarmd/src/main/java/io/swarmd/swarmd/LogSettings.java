package io.swarmd.swarmd;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import io.swarmd.model.text.VisibleText;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Configures the program's log: its target, and how much libraries may log. There is no logback.xml because parsing XML would
 * delay each start; a file named by the system property {@code logback.configurationFile} takes precedence. Logback also finds
 * this class in programs that use swarmd as a library; those configure their log themselves.
 */
public final class LogSettings extends ContextAwareBase implements Configurator {

  /**
   * A library that writes to our log.
   *
   * @param purpose shown with each line, because few readers know the library's name
   * @param level the lowest level shown
   */
  private record Library(String purpose, Level level) {}

  private static final Map<String, Library> LIBRARIES = Map.of(
      "org.apache.ratis", new Library("Raft library", Level.ERROR),
      "io.grpc", new Library("gRPC library", Level.WARN),
      "io.netty", new Library("network library", Level.ERROR),
      "org.apache.hc", new Library("HTTP library", Level.ERROR),
      "org.eclipse.jetty", new Library("web server library", Level.ERROR),
      "com.github.dockerjava", new Library("Docker library", Level.ERROR));

  /** Ratis logs this as an error when a leader calls a manager that is stopping. The leader tries again. */
  private static final String STOPPING = "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

  private static volatile boolean enabled;

  /** Applies these settings to this process; call it before the first logger is created. */
  static void use() {
    enabled = true;
  }

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (!enabled || System.getProperty("logback.configurationFile") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    LogfmtLayout layout = new LogfmtLayout();
    layout.setContext(context);
    layout.start();
    LayoutWrappingEncoder<ILoggingEvent> lines = new LayoutWrappingEncoder<>();
    lines.setContext(context);
    lines.setLayout(layout);
    lines.start();
    ConsoleAppender<ILoggingEvent> errors = new ConsoleAppender<>();
    errors.setContext(context);
    errors.setTarget(ConsoleTarget.SystemErr.getName());
    errors.setEncoder(lines);
    errors.addFilter(new Filter<>() {
      @Override
      public FilterReply decide(ILoggingEvent event) {
        return shouldLog(event) ? FilterReply.NEUTRAL : FilterReply.DENY;
      }
    });
    errors.start();
    LIBRARIES.forEach((name, library) -> context.getLogger(name).setLevel(library.level()));
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.INFO);
    root.addAppender(errors);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  static boolean shouldLog(ILoggingEvent event) {
    return event.getThrowableProxy() == null || !event.getThrowableProxy().getClassName().equals(STOPPING) || debugging();
  }

  /** Stack traces appear only at debug level; otherwise an exception takes one line. */
  private static boolean debugging() {
    return LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).isDebugEnabled();
  }

  /** A log line as SwarmKit's daemon writes it: {@code time="..." level=info msg="..." module=...}. */
  static final class LogfmtLayout extends LayoutBase<ILoggingEvent> {

    private final ThrowableProxyConverter stackTrace = new ThrowableProxyConverter();

    @Override
    public void start() {
      stackTrace.start();
      super.start();
    }

    @Override
    public String doLayout(ILoggingEvent event) {
      StringBuilder line = new StringBuilder(160);
      line.append("time=\"").append(Instant.ofEpochMilli(event.getTimeStamp())).append("\" level=")
          .append(event.getLevel().toString().toLowerCase(Locale.ROOT)).append(" msg=");
      quote(libraryPrefix(event.getLoggerName()) + event.getFormattedMessage(), line);
      IThrowableProxy thrown = event.getThrowableProxy();
      if (thrown != null) {
        line.append(" error=");
        quote(thrown.getMessage() != null ? thrown.getMessage() : thrown.getClassName(), line);
      }
      line.append(" module=").append(module(event.getLoggerName())).append('\n');
      if (thrown != null && debugging()) {
        line.append(stackTrace.convert(event));
      }
      return line.toString();
    }

    /** A prefix for lines that a library logged. */
    private static String libraryPrefix(String logger) {
      return LIBRARIES.entrySet().stream().filter(library -> logger.startsWith(library.getKey() + ".")).findAny()
          .map(library -> library.getValue().purpose() + ": ").orElse("");
    }

    private static void quote(String text, StringBuilder line) {
      String quoted = text.replace("\\", "\\\\").replace("\"", "\\\"");
      line.append('"').append(VisibleText.value(quoted)).append('"');
    }

    /** The module that logs: {@code io.swarmd.dispatcher.X} is {@code dispatcher}. */
    private static String module(String logger) {
      String[] names = logger.split("\\.");
      return logger.startsWith("io.swarmd.") && names.length > 2 ? names[2] : names[names.length - 1];
    }
  }
}
