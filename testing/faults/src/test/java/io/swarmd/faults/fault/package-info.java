/** The faults that are injected while clients work, and the resulting outages. */
package io.swarmd.faults.fault;
