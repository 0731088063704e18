/** The commands for routes (docs/reference/routes.md, 6). */
package io.swarmd.swarmctl.route;
