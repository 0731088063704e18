/** Rules for the tasks of a node that loses contact with the managers. */
package io.swarmd.model.loss;
