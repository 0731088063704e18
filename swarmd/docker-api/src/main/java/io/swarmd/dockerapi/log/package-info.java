/** Logs of tasks, in the format of Docker Engine (engine sheet, section 7). */
package io.swarmd.dockerapi.log;
