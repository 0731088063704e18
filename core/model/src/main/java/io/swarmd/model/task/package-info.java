/** Tasks: their states, slots and names. */
package io.swarmd.model.task;
