/** Nodes (control sheet, section 5). */
package io.swarmd.controlapi.node;
