/** The commands for routes (routes sheet, 6). */
package io.swarmd.swarmctl.route;
