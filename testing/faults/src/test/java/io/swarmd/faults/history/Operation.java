package io.swarmd.faults.history;

/**
 * A request and its answer.
 *
 * @param manager the manager that received it
 * @param start when it was sent, in nanoseconds of one clock for the whole history
 * @param end when the answer arrived
 */
public record Operation(String client, String manager, long start, long end, Request request, Answer answer) {}
