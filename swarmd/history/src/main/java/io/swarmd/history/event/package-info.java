/** Derives, stores and finds events. */
package io.swarmd.history.event;
