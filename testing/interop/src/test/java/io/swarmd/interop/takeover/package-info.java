/** Moves swarms of Docker Engines to {@code swarmd} managers while their containers keep running. */
package io.swarmd.interop.takeover;
