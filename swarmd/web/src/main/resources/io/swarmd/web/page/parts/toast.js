// The result of the last action. A warning or error stays until it is dismissed.

import {messageOf} from '../data/api.js';
import {now} from '../data/format.js';
import {redraw} from '../data/redraw.js';
import {html} from '../lib/lit-html.js';
import {button, when} from './basics.js';

/** @import {Level} from '../data/types.js' */

const SUCCESS_SECONDS = 6;

/** @type {{level: Level, text: string, until: number}} */
let toast = {level: 'ok', text: '', until: 0};

/**
 * @param {Level} level
 * @param {string} text
 */
export function showToast(level, text) {
  toast = {level, text, until: level === 'ok' ? now() + SUCCESS_SECONDS : Infinity};
  redraw();
}

/** @param {Promise<unknown>} work */
export function attempt(work) {
  work.then(redraw, failure => showToast('critical', messageOf(failure)));
}

export function toastView() {
  return html`<div role="status">${when(toast.text && now() < toast.until, () => html`<div class="toast ${toast.level}">
    <i class="dot"></i><span>${toast.text}</span>${button('Dismiss', () => showToast('ok', ''), 'small')}</div>`)}</div>`;
}
