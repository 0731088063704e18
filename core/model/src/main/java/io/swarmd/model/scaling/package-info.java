/** Computes the replica count of a service from its load. */
package io.swarmd.model.scaling;
