package io.swarmd.agent.system;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Collections;

/**
 * Calls a function of a C library with up to six integer or pointer arguments. On all 64-bit Linux systems these are passed in
 * registers, and a function reads only those it declares. So one signature fits all functions, and the JVM generates code for one
 * instead of for each, which takes a tenth of a second at the start.
 */
public final class NativeFunction {

  private static final int ARGUMENTS = 6;
  private static final Linker.Option CAPTURE_ERRNO = Linker.Option.captureCallState("errno");
  private static final MemoryLayout ERRNO = Linker.Option.captureStateLayout();
  private static final FunctionDescriptor SIGNATURE = FunctionDescriptor.of(ValueLayout.JAVA_LONG,
      Collections.nCopies(ARGUMENTS, ValueLayout.JAVA_LONG).toArray(ValueLayout[]::new));

  /**
   * The outcome of a call.
   *
   * @param value only the low bits count for a function that returns a shorter type
   * @param errno the error number the call left
   */
  public record Result(long value, int errno) {

    /** The result of a system call: zero or more, or the negative error number. */
    public int orError() {
      return (int) value == -1 ? -errno : (int) value;
    }
  }

  private final String name;
  private final MethodHandle handle;

  /** A function of the C library. */
  public NativeFunction(String name) {
    this(Linker.nativeLinker().defaultLookup(), name);
  }

  public NativeFunction(SymbolLookup library, String name) {
    this.name = name;
    this.handle = Linker.nativeLinker().downcallHandle(library.findOrThrow(name), SIGNATURE, CAPTURE_ERRNO);
  }

  public Result call(long... arguments) {
    long[] all = Arrays.copyOf(arguments, ARGUMENTS);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment errno = arena.allocate(ERRNO);
      long value = (long) handle.invokeExact(errno, all[0], all[1], all[2], all[3], all[4], all[5]);
      return new Result(value, errno.get(ValueLayout.JAVA_INT, 0));
    } catch (Throwable impossible) {
      throw new IllegalStateException(name + " cannot be called", impossible);
    }
  }
}
