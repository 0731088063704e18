/** What {@code swarmctl} on another machine needs from a manager's own machine. */
package io.swarmd.swarmd.remote;
