/** What tasks get where their specs leave the choice open. */
package io.swarmd.model.defaults;
