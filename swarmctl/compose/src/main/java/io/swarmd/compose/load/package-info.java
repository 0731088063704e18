/** Loads files into one project in long form: include, extends, merging, variables, profiles and checks. */
package io.swarmd.compose.load;
