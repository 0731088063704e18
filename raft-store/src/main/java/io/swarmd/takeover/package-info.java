/**
 * Reads a swarm from the directory of a Docker Engine that managed it, without writing there (docs/reference/take-over.md, 3).
 */
package io.swarmd.takeover;
