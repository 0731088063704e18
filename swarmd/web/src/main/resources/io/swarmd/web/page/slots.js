// The nodes that the replicas of a sticky service are pinned to, and the button to unpin one.

import {ask} from './connection.js';
import {cells, list, make, show, table, write} from './dom.js';
import {swarm} from './swarm.js';
import {mayChange} from './user.js';

const COLUMNS = ['Replica', 'Pinned node', 'State', ''];
/** Minimum time between two requests. */
const AGAIN_MILLIS = 1000;
/** Another user may unpin a slot that has no task, which the stream does not show. */
const AT_LEAST_MILLIS = 10000;

export function slots(id) {
  const {element, body} = table(...COLUMNS);
  const question = make('p', {class: 'buttons', role: 'status'});
  const whole = make('div', {hidden: true}, make('h2', {}, 'Data'), element, question);
  let known;
  let asked = 0;
  let shown = [];
  let name = '';

  async function forget(slot) {
    try {
      await ask(`api/services/${id}/forget`, {slot: slot.slot, node: slot.node});
      write(question, `${name}.${slot.slot} is unpinned; its data stays on ${slot.name}.`);
      await look();
    } catch (refused) {
      question.replaceChildren(make('span', {class: 'bad'}, refused.message));
    }
  }

  function askFirst(slot) {
    question.replaceChildren(
      `${name}.${slot.slot} may then start on another node, with empty volumes or an older copy that is there. `,
      `Its data stays on ${slot.name}. `,
      make('button', {type: 'button', onclick: () => forget(slot)}, 'Confirm unpin'),
      make('button', {type: 'button', onclick: () => question.replaceChildren()}, 'Cancel'));
  }

  function fill() {
    const mayForget = slot => mayChange(id) && slot.use !== 'in-use';
    show(whole, shown.length > 0 || question.hasChildNodes());
    list(body, shown, slot => `${slot.slot} ${slot.node} ${mayForget(slot)} ${swarm.nodes.has(slot.node)}`, slot => {
      const row = make('tr');
      row.place = swarm.nodes.has(slot.node) ? make('a', {href: `#/node/${slot.node}`}, slot.name) : slot.name;
      row.forget = mayForget(slot) ? make('button', {type: 'button', onclick: () => askFirst(slot)}, 'Unpin') : '';
      return row;
    }, (row, slot) => cells(row, COLUMNS, [`${name}.${slot.slot}`, row.place, slot.text, row.forget]));
  }

  async function look() {
    asked = Date.now();
    try {
      shown = (await ask(`api/services/${id}/slots`)).slots;
    } catch {
      known = undefined; // The page shows the lost connection, and the next change repeats the request.
    }
    fill();
  }

  return {
    element: whole,
    /** Requests the slots again when a task has changed. */
    update(service, tasks) {
      name = service.name;
      if (!service.sticky) {
        show(whole, false);
        return;
      }
      const now = JSON.stringify(tasks);
      if (Date.now() - asked >= (now === known ? AT_LEAST_MILLIS : AGAIN_MILLIS)) {
        known = now;
        look();
      }
    },
  };
}
