/** When services run by the clock, and when they rest. */
package io.swarmd.model.schedule;
