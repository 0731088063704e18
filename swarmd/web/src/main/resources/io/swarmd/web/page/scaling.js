// A service's replica count: the reason for it, and the forms for manual scaling and autoscaling.

import {ask} from './connection.js';
import {make, show, write} from './dom.js';
import {ago} from './words.js';

/** The member of a request, that of a service, and the name of its field. */
const SETTINGS = [['min', 'scaleMin', 'Min replicas'], ['max', 'scaleMax', 'Max replicas'], ['cpu', 'scaleCpu', 'CPU target, %'],
  ['memory', 'scaleMemory', 'Memory target, %'], ['requests', 'scaleRequests', 'Requests/s per replica']];

/** Sends a change, and shows the error or the result. */
async function send(path, body, answer) {
  try {
    const {warning} = await ask(path, body);
    answer.className = '';
    write(answer, warning);
  } catch (refused) {
    answer.className = 'bad';
    write(answer, refused.message);
  }
}

export function scaling(id) {
  const number = make('input', {type: 'number', min: 0, max: 100000, inputmode: 'numeric', 'aria-label': 'Replicas'});
  const answer = make('span', {role: 'status'});
  const element = make('form', {class: 'buttons', onsubmit: event => {
    event.preventDefault();
    send(`api/services/${id}/replicas`, {replicas: number.valueAsNumber}, answer);
  }}, number, make('button', {}, 'Scale'), answer);
  let known;
  return {
    element,
    /** Keeps what the user is typing. */
    update(service) {
      if (known !== service.replicas && (known === undefined || document.activeElement !== number)) {
        known = service.replicas;
        number.value = known ?? 0;
      }
    },
  };
}

export function scalingByLoad(id) {
  const rule = make('strong');
  const reason = make('span');
  const change = make('p');
  const answer = make('span', {role: 'status'});
  const fields = SETTINGS.map(() => make('input', {type: 'number', min: 1, inputmode: 'numeric'}));
  const path = `api/services/${id}/scaling`;
  const off = make('button', {type: 'button', onclick: () => send(path, {}, answer)}, 'Disable autoscaling');
  const form = make('form', {class: 'buttons settings', onsubmit: event => {
    event.preventDefault();
    send(path, Object.fromEntries(SETTINGS.map(([member], at) => [member, fields[at].valueAsNumber])
      .filter(([, value]) => !Number.isNaN(value))), answer);
  }}, ...SETTINGS.map(([, , name], at) => make('label', {}, name, fields[at])), make('button', {}, 'Save'), off, answer);
  const summary = make('summary');
  const settings = make('details', {}, summary, form);
  const why = make('div', {}, make('p', {}, rule, ' ', reason), change);
  let known;
  return {
    element: make('section', {hidden: true}, why, settings),
    update(service, mayChange) {
      const isSet = Boolean(service.scaleReason);
      show(this.element, isSet || mayChange);
      this.element.classList.toggle('panel', isSet);
      this.element.classList.toggle('warn', Boolean(service.scaleAtMax) || isSet && !service.scaleRule);
      show(why, isSet);
      write(rule, service.scaleRule && `Autoscaling: ${service.scaleRule}.`);
      write(reason, isSet ? `${service.scaleReason[0].toUpperCase()}${service.scaleReason.slice(1)}.` : '');
      write(change, service.scaleChange && `Last change ${ago(service.scaleChanged)} ago: ${service.scaleChange}.`);
      show(settings, mayChange);
      show(off, isSet);
      write(summary, isSet ? 'Edit autoscaling' : 'Autoscaling');
      const values = SETTINGS.map(([, member]) => service[member] ?? '');
      if (known !== String(values)) {
        known = String(values);
        values.forEach((value, at) => {
          fields[at].value = value;
        });
      }
    },
  };
}
