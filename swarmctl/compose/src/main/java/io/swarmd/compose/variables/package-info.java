/** Reads variables, and substitutes them in text. */
package io.swarmd.compose.variables;
