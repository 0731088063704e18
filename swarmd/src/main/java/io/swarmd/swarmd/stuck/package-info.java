/** Detects a leader's store that makes no progress, and transfers leadership to another manager (identity sheet, 13.11). */
package io.swarmd.swarmd.stuck;
