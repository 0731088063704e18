/** The one list of all labels that begin with {@code swarmd.}, and the warnings about labels that have no effect. */
package io.swarmd.model.label;
