/** Routes of tasks (engine sheet, 4.4). */
package io.swarmd.dockerapi.task;
