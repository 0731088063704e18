/** Finds the routes of a swarm, and says whether they work. */
package io.swarmd.store.route;
