/** Causes each problem of a status, and follows its next step. */
package io.swarmd.simulation.advice;
