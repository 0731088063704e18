/** The committed state for readers and watchers: the current view, the recent history, and the subscriptions. */
package io.swarmd.store.watch;
