/** What is wrong with a file, and where. */
package io.swarmd.compose.problem;
