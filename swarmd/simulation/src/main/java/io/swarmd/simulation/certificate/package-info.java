/** Issues and renews the certificates of simulated nodes. */
package io.swarmd.simulation.certificate;
