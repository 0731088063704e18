/** Finds dead peers, broken paths and dead tasks without managers (docs/reference/data-plane.md, 11). */
package io.swarmd.network.liveness;
