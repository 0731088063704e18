/** The attributes of the Compose Specification: what they take, how they are written in full, and how they merge. */
package io.swarmd.compose.form;
