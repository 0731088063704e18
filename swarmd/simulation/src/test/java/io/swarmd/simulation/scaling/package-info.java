/** Scaling by load, with the real loop and the real usage tracker under made-up loads. */
package io.swarmd.simulation.scaling;
