/** Where files come from, and what is in them as text. */
package io.swarmd.compose.file;
