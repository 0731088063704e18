/** The interfaces that executors implement for exec and port-forward (dispatch sheet, 12.3). */
package io.swarmd.agent.access;
