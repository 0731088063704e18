/** Parsing and cleaning of text from users. */
package io.swarmd.model.text;
