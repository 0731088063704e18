/** Runs tasks as containers of a Docker Engine that is not in swarm mode itself (dispatch sheet, section 5). */
package io.swarmd.agent.docker;
