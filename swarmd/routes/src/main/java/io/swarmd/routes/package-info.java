/** The managers' side of routes: runs proxies while the swarm has routes, and reports their status (docs/reference/routes.md). */
package io.swarmd.routes;
