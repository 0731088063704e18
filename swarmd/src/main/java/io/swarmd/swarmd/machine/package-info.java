/** Tunes the JVM's own use of memory and CPU time. */
package io.swarmd.swarmd.machine;
