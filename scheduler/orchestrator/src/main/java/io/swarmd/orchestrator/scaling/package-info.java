/** Scales services by their load. */
package io.swarmd.orchestrator.scaling;
