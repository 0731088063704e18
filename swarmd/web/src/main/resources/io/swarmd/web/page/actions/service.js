// The buttons that change a service.

import {mayChange, mayManage} from '../data/rights.js';
import {isRunning, nodeOf, taskName, tasksOf} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {button, commandLine} from '../parts/basics.js';
import {attempt} from '../parts/toast.js';
import {confirmAction} from './confirm.js';
import {dialogButtons, inputField, openDialog} from './dialog.js';
import {editService} from './edit.js';

/** @import {Service, Status, Task} from '../data/types.js' */

/**
 * @param {Service} service
 * @param {string} name
 * @param {string} verb
 */
function confirmFor(service, name, verb, more = {}) {
  confirmAction({name, verb, subject: service.name, body: () => ({service: service.id, ...more})});
}

/**
 * @param {Service} service
 * @param {number} [version] the previous one by default
 */
export function rollBack(service, version) {
  confirmFor(service, 'rollback', 'Roll back', {version});
}

/** @param {Service} service */
function scale(service) {
  const values = {replicas: String(service.replicas ?? 0)};
  const view = () => html`${inputField('Replicas', values, 'replicas', {type: 'number', required: true})}
    <p>${button('Autoscaling…', () => autoscale(service), 'small')}</p>`;
  confirmAction({
    name: 'scale', verb: 'Scale', subject: service.name, form: {version: service.version ?? 0, view},
    body: () => ({service: service.id, replicas: Number(values.replicas)}),
  });
}

/** @param {Service} service */
function autoscale(service) {
  /** @type {[string, string, number?][]} */
  const settings = [['min', 'Min replicas', service.scaleMin], ['max', 'Max replicas', service.scaleMax],
    ['cpu', 'CPU target, %', service.scaleCpu], ['memory', 'Memory target, %', service.scaleMemory],
    ['requests', 'Requests/s per replica', service.scaleRequests]];
  const values = Object.fromEntries(settings.map(([key, , value]) => [key, String(value ?? '')]));
  const view = () => html`<div class="fields">
    ${settings.map(([key, label]) => inputField(label, values, key, {type: 'number'}))}</div>
    <p class="muted">Clear all fields to disable autoscaling.</p>`;
  confirmAction({
    name: 'autoscale', verb: 'Autoscale', applyLabel: 'Save', subject: service.name, form: {version: service.version ?? 0, view},
    body: () => ({service: service.id, settings: Object.fromEntries(Object.entries(values).filter(([, value]) => value))}),
  });
}

/**
 * @param {string} name
 * @param {Task} task
 */
export function showShell(name, task) {
  openDialog(`Shell in ${name}`, () => html`<p>This opens a shell in ${taskName(task)} on ${nodeOf(task)?.name}. Run it on any
    manager.</p>${commandLine(`swarmctl task exec -it ${task.id} sh`)}${dialogButtons()}`);
}

/**
 * @param {Service} service
 * @param {Status} status
 */
function availableActions(service, status) {
  const running = tasksOf(service).find(isRunning);
  const [change, manage] = [mayChange(service), mayManage(service)];
  return [
    {name: 'promote', label: 'Promote', on: change && service.trial && !service.ofDeploy,
      open: () => confirmFor(service, 'promote', 'Promote')},
    {name: 'run', label: 'Run now', on: manage && status.schedule, open: () => confirmFor(service, 'run', 'Run')},
    {name: 'restart', label: 'Restart', on: manage && !status.schedule, open: () => confirmFor(service, 'restart', 'Restart')},
    {name: 'scale', label: 'Scale', on: change && service.mode === 'replicated', open: () => scale(service)},
    {name: 'edit', label: 'Edit', on: manage, open: () => attempt(editService(service))},
    {name: 'rollback', label: 'Roll back', on: change && (service.rollback || status.rollbackTo),
      open: () => rollBack(service, status.rollbackTo || undefined)},
    {name: 'shell', label: 'Shell', on: running && !service.foreign, open: () => running && showShell(service.name, running)},
  ].filter(action => action.on);
}

/**
 * @param {Service} service
 * @param {Status} status
 */
export function serviceActions(service, status) {
  return availableActions(service, status).map(one => button(one.label, one.open, one.name === status.action ? 'primary' : ''));
}

/**
 * @param {Service} service
 * @param {Status} status
 */
export function suggestedAction(service, status) {
  const found = availableActions(service, status).find(one => one.name === status.action);
  return found && button(found.label, found.open, 'primary');
}
