/** Finds the images that a swarm no longer needs. */
package io.swarmd.store.image;
