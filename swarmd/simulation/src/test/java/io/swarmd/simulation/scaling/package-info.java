/** Autoscaling, with the real loop and usage tracker under synthetic loads. */
package io.swarmd.simulation.scaling;
