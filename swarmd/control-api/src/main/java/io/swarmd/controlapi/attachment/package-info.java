/** Network attachments of containers that a node starts itself (dispatch sheet, section 8). */
package io.swarmd.controlapi.attachment;
