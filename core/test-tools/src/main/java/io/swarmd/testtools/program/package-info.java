/** The programs of this project as built by their modules, for end-to-end tests. */
package io.swarmd.testtools.program;
