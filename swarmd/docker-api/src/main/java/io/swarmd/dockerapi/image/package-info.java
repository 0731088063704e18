/** What clients ask of images before they create a service (engine sheet, section 9). */
package io.swarmd.dockerapi.image;
