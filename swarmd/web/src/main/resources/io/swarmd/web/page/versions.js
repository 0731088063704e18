// The versions of a service, and the button to roll back to one.

import {ask} from './connection.js';
import {cells, list, make, table, write} from './dom.js';
import {mayChange} from './user.js';
import {ago} from './words.js';

const COLUMNS = ['Version', 'Changes', 'Update', 'Age', ''];

export function versions(id) {
  const {element, body} = table(...COLUMNS);
  const refusal = make('p', {class: 'bad', role: 'status'});
  let known;
  let shown = [];

  function back(number) {
    return make('button', {type: 'button', onclick: async event => {
      event.target.disabled = true;
      try {
        const {warning} = await ask(`api/services/${id}/version`, {version: number});
        write(refusal, warning ?? '');
      } catch (refused) {
        write(refusal, refused.message);
      }
      event.target.disabled = false;
    }}, 'Roll back');
  }

  function fill() {
    const present = shown[0]?.number;
    list(body, shown, version => `${version.number} ${version.number === present}`, version => {
      const row = make('tr');
      row.back = mayChange(id) && version.number !== present ? back(version.number) : '';
      return row;
    }, (row, version) => cells(row, COLUMNS,
      [version.number, version.changes, version.update, ago(version.since), row.back]));
  }

  return {
    element: make('div', {}, element, refusal),
    /** Requests the versions again when the service has another spec or its update another state. */
    async update(service) {
      const now = `${service.version} ${service.update}`;
      if (now !== known) {
        known = now;
        try {
          shown = (await ask(`api/services/${id}/versions`)).versions.reverse();
        } catch {
          known = undefined; // The page shows the lost connection, and the next change repeats the request.
        }
      }
      fill();
    },
  };
}
