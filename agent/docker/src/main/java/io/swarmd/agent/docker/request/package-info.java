/** Converts tasks to requests for a Docker Engine (dispatch sheet, 5.1 to 5.5). Pure functions. */
package io.swarmd.agent.docker.request;
