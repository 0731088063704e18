/** Measures what daemons keep in memory after their objects were removed. */
package io.swarmd.faults.heap;
