/** Seven days of events and resource usage, stored outside Raft (docs/internals/history.md). */
package io.swarmd.history;
