/** Scheduled and stopped services. */
package io.swarmd.model.schedule;
