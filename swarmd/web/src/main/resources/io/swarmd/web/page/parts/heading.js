// The top of a page.

import {html} from '../lib/lit-html.js';
import {badge, when} from './basics.js';

/** @import {Level, Page} from '../data/types.js' */

/**
 * @param {string} title
 * @param {{parent?: unknown, status?: {state: string, level: Level}, summary?: unknown[], actions?: unknown}} heading
 * @param {unknown} content
 * @returns {Page}
 */
export function pageWith(title, {parent, status, summary = [], actions}, content) {
  return {title, content: html`<header class="heading">
    <div>
      ${when(parent, () => html`<p class="parent">${parent}</p>`)}
      <div class="title"><h1>${title}</h1>${status && badge(status)}</div>
      <p class="summary">${summary.filter(part => part).map(part => html`<span>${part}</span> `)}</p>
    </div>
    <div class="actions">${actions}</div>
  </header>${content}`};
}
