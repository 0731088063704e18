/** Variables: where they come from, and how they get into files. */
package io.swarmd.compose.variables;
