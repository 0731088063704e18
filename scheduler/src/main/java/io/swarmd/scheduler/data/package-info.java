/** Places tasks on the nodes that have their data. */
package io.swarmd.scheduler.data;
