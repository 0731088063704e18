/** Reading and updating the cluster object (control sheet, section 9). */
package io.swarmd.controlapi.cluster;
