/** Autoscaling of services. */
package io.swarmd.orchestrator.scaling;
