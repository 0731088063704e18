/** Cluster volumes (control sheet, section 13). */
package io.swarmd.controlapi.volume;
