// Edits a service's image, variables and limits. Only what the user changes is sent.

import {messageOf, request} from '../data/api.js';
import {redraw} from '../data/redraw.js';
import {html} from '../lib/lit-html.js';
import {button, notice, when} from '../parts/basics.js';
import {inputValue} from '../parts/controls.js';
import {confirmAction} from './confirm.js';
import {inputField} from './dialog.js';

/** @import {Service} from '../data/types.js' */

/**
 * @typedef {object} Variable
 * @property {string} name
 * @property {string} [value] what the user typed
 * @property {string} [revealed]
 * @property {boolean} [isNew]
 * @property {boolean} [isRemoved]
 */

/** @param {Variable} variable */
function variableRow(variable) {
  /** @param {Partial<Variable>} change */
  const update = change => {
    Object.assign(variable, change);
    redraw();
  };
  const isHidden = !variable.isNew && (variable.value ?? variable.revealed) === undefined;
  // A text area keeps the line breaks of a value.
  return html`<div class="variable">
    <input aria-label="Variable name" placeholder="NAME" required spellcheck="false" ?readonly=${!variable.isNew}
      ?disabled=${variable.isRemoved} .value=${variable.name}
      @input=${(/** @type {Event} */ event) => update({name: inputValue(event)})}>
    <textarea rows="1" aria-label="Value of ${variable.name}" placeholder=${isHidden ? 'hidden, unchanged' : 'empty'}
      spellcheck="false" ?disabled=${variable.isRemoved} .value=${variable.value ?? variable.revealed ?? ''}
      @input=${(/** @type {Event} */ event) => update({value: inputValue(event)})}></textarea>
    ${button(variable.isRemoved ? 'Keep' : 'Remove', () => update({isRemoved: !variable.isRemoved}), 'small')}</div>`;
}

/**
 * @param {Service} service
 * @param {Variable[]} variables
 */
function variableEditor(service, variables) {
  let error = '';
  const add = () => {
    variables.push({name: '', value: '', isNew: true});
    redraw();
  };
  const reveal = async () => {
    try {
      const reply = await request(`services/${service.id}/reveal`, {});
      variables.forEach(variable => Object.assign(variable, {revealed: reply.variables[variable.name] ?? ''}));
    } catch (failure) {
      error = messageOf(failure);
    }
    redraw();
  };
  return () => html`<fieldset><legend>Environment variables</legend>${variables.map(variableRow)}
    <p>${button('Add variable', add, 'small')}
      ${when(variables.some(one => !one.isNew && one.revealed === undefined), () => button('Reveal values', reveal, 'small'))}</p>
    ${notice('critical', error)}</fieldset>`;
}

/** @param {Variable[]} variables */
function typedValues(variables) {
  const kept = variables.filter(one => !one.isRemoved);
  const twice = kept.find(one => one.isNew && kept.some(other => other !== one && other.name.trim() === one.name.trim()));
  if (twice) {
    throw new Error(`The variable ${twice.name} is listed twice.`);
  }
  return Object.fromEntries(kept.filter(one => one.value !== undefined).map(one => [one.name.trim(), one.value]));
}

/** @param {Service} service */
export async function editService(service) {
  /** @type {{version: number, image: string, cpus: string, memory: string, variables: string[]}} */
  const stored = await request(`services/${service.id}/settings`);
  const values = {image: stored.image, cpus: stored.cpus, memory: stored.memory};
  /** @type {Variable[]} */
  const variables = stored.variables.map(name => ({name}));
  const editor = variableEditor(service, variables);
  const changed = (/** @type {keyof typeof values} */ key) => (values[key] === stored[key] ? undefined : values[key].trim());
  const view = () => html`${inputField('Image', values, 'image', {required: true})}${editor()}<div class="fields">
    ${inputField('CPU limit', values, 'cpus', {placeholder: 'none, or 0.5'})}
    ${inputField('Memory limit', values, 'memory', {placeholder: 'none, or 512M'})}</div>`;
  confirmAction({
    name: 'edit', verb: 'Edit', applyLabel: 'Update service', subject: service.name, form: {version: stored.version, view},
    body: () => ({
      service: service.id, image: changed('image'), cpus: changed('cpus'), memory: changed('memory'),
      set: typedValues(variables),
      remove: variables.filter(one => one.isRemoved && !one.isNew).map(one => one.name),
    }),
  });
}
