/** Validates the routes in writes of services and secrets. */
package io.swarmd.controlapi.route;
