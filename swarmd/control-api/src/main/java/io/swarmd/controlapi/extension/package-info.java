/** Kinds of objects that users define, and objects of these kinds (control sheet, section 12). */
package io.swarmd.controlapi.extension;
