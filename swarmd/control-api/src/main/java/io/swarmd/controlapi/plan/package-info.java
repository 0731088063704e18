/** Describes what a change would do, without making it. */
package io.swarmd.controlapi.plan;
