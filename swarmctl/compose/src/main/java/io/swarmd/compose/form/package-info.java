/** The schema of the Compose Specification: each attribute's values, long form and merge rule. */
package io.swarmd.compose.form;
