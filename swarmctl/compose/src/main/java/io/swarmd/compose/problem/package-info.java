/** Errors and warnings about Compose files, with their positions. */
package io.swarmd.compose.problem;
