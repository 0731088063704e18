/** Docker Engines: the features of their versions, and requests to them (dispatch sheet, 5.2). */
package io.swarmd.model.engine;
