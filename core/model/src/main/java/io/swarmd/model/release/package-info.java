/** The releases of swarmd, and what each has added that older ones do not understand (docs/operate/upgrade.md). */
package io.swarmd.model.release;
