/** A project as Java records. Each attribute has one representation, whichever syntax the files use. */
package io.swarmd.compose.project;
