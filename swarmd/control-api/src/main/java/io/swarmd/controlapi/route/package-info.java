/** The calls for routes, and the checks of services and secrets that routes concern. */
package io.swarmd.controlapi.route;
