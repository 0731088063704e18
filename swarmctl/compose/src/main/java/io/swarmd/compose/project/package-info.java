/** A project as Java records. Each thing has one form, however the files write it. */
package io.swarmd.compose.project;
