package io.swarmd.dispatcher;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.Store;

/** The state that all parts of a dispatcher share. */
record DispatcherContext(Environment environment, EventLoop loop, Store store, DispatcherSettings settings) {}
