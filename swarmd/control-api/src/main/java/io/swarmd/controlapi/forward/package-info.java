/** Forwards calls that only the leader can answer (identity sheet, section 7). */
package io.swarmd.controlapi.forward;
