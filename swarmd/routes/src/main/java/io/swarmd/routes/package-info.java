/** Runs doors while the swarm has routes (docs/reference/routes.md, 2). */
package io.swarmd.routes;
