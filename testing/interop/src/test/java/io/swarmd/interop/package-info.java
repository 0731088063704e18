/** Docker Engines as workers of {@code swarmd}, {@code swarmd} as a worker of Engines, and {@code swarmctl} with both. */
package io.swarmd.interop;
