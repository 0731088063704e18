// The modal dialog. Each gets a new element, so nothing typed into one appears in the next.

import {redraw} from '../data/redraw.js';
import {html, render} from '../lib/lit-html.js';
import {button} from '../parts/basics.js';
import {inputValue} from '../parts/controls.js';

/** @type {{element: HTMLDialogElement, title: string, view: () => unknown} | undefined} */
let dialog;

/**
 * @param {string} title
 * @param {() => unknown} view
 * @returns {() => void} closes this dialog, but no later one
 */
export function openDialog(title, view) {
  closeDialog();
  const element = document.createElement('dialog');
  element.ariaLabel = title;
  element.addEventListener('close', () => {
    element.remove();
    dialog = dialog?.element === element ? undefined : dialog;
  });
  dialog = {element, title, view};
  document.body.append(element);
  drawDialog();
  element.showModal();
  return () => element.close();
}

export function closeDialog() {
  dialog?.element.close();
}

export function drawDialog() {
  if (dialog) {
    render(html`<h2>${dialog.title}</h2>${dialog.view()}`, dialog.element);
  }
}

/** @param {unknown} [primary] */
export function dialogButtons(primary) {
  return html`<div class="actions">${button(primary ? 'Cancel' : 'Close', closeDialog)}${primary}</div>`;
}

/**
 * A labeled input for one member of a form's values.
 *
 * @template {string} K
 * @param {string} label
 * @param {Record<K, string>} values
 * @param {K} key
 * @param {{type?: string, placeholder?: string, required?: boolean}} options
 */
export function inputField(label, values, key, {type = 'text', placeholder = '', required = false} = {}) {
  /** @param {Event} event */
  const onInput = event => {
    values[key] = inputValue(event);
    redraw();
  };
  return html`<label>${label}<input name=${key} type=${type} placeholder=${placeholder} ?required=${required} autocomplete="off"
    spellcheck="false" autocapitalize="off" .value=${values[key]} @input=${onInput}></label>`;
}
