/** Keeps the slots that have data when a service is scaled. */
package io.swarmd.orchestrator.data;
