// Drains, activates and adds nodes.

import {request} from '../data/api.js';
import {connection} from '../data/connection.js';
import {capitalize} from '../data/format.js';
import {storedVolumes} from '../data/queries.js';
import {redraw} from '../data/redraw.js';
import {resource} from '../data/resource.js';
import {mayChangeNodes, mayManage, seesAll} from '../data/rights.js';
import {index, swarm} from '../data/state.js';
import {serviceOf, tasksOn} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {button, commandLine, loaded, notice, when} from '../parts/basics.js';
import {confirmAction} from './confirm.js';
import {dialogButtons, openDialog} from './dialog.js';

/** @import {SwarmNode} from '../data/types.js' */

/** @param {SwarmNode} node */
export function nodeActions(node) {
  const hasData = storedVolumes().data?.volumes.some(volume => volume.node === node.id)
    || tasksOn(node).some(task => serviceOf(task)?.sticky);
  /** @type {(name: string, verb: string, moveData?: boolean) => unknown} */
  const offer = (name, verb, moveData) => button(verb, () => confirmAction(
    {name, verb, subject: node.name, isPreview: !mayChangeNodes(), body: () => ({node: node.id, moveData})}));
  return [
    when(node.availability !== 'active' && mayChangeNodes(), () => offer('activate', 'Activate')),
    when(hasData && mayChangeNodes() && mayManage(), () => offer('drain', 'Move data and drain', true)),
    when(node.availability !== 'drain' && seesAll(), () => offer('drain', mayChangeNodes() ? 'Drain' : 'Preview drain', false)),
  ];
}

export function addNode() {
  const known = new Set(swarm.nodes.keys());
  let role = 'worker';
  /** @param {string} chosen */
  const choose = chosen => {
    role = chosen;
    redraw();
  };
  openDialog('Add node', () => {
    const joined = index().nodes.filter(node => !known.has(node.id) && node.state === 'ready');
    return html`<div class="segments" role="group" aria-label="Role">${['worker', 'manager'].map(one =>
        html`<button type="button" aria-pressed=${one === role} @click=${() => choose(one)}>${capitalize(one)}</button>`)}</div>
      ${joinCommand(role)}
      ${joined.map(node => notice('ok', `${node.name} has joined as a ${node.role}.`))}
      ${notice('progress', joined.length === 0 && 'Waiting for the node to join…')}${dialogButtons()}`;
  });
}

/** @param {string} role */
function joinCommand(role) {
  if (!connection.rights?.joinTokens) {
    return html`<p>You may not see join tokens here. An admin gets the command on a manager with:</p>
      ${commandLine(`docker swarm join-token ${role}`)}`;
  }
  return html`<p>Install Docker Engine and swarmd on the new machine, then run this there. Keep the token secret.</p>
    ${loaded(resource(`join ${role}`, Infinity, () => request('join', {role})), reply => commandLine(reply.command))}`;
}
