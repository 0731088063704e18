// Small parts that all pages use.

import {exactTime, percent, relativeTime} from '../data/format.js';
import {html, nothing} from '../lib/lit-html.js';

/** @import {Resource} from '../data/resource.js' */
/** @import {Level} from '../data/types.js' */

/** @param {{state: string, level: Level}} status */
export function badge({state, level}) {
  return html`<span class="badge ${level}"><i class="dot"></i>${state}</span>`;
}

/** @param {{state: string, level: Level}} status */
export function statusDot({state, level}) {
  return html`<i class="dot ${level}" role="img" aria-label=${state} title=${state}></i>`;
}

/** @param {number} [at] */
export function age(at) {
  return at ? html`<time title=${exactTime(at)}>${relativeTime(at)}</time>` : '';
}

/**
 * @param {string} label
 * @param {() => unknown} action
 * @param {'' | 'primary' | 'small'} style
 */
export function button(label, action, style = '') {
  return html`<button type="button" class=${style} @click=${action}>${label}</button>`;
}

/**
 * @param {unknown} condition
 * @param {() => unknown} view
 */
export function when(condition, view) {
  return condition ? view() : nothing;
}

/**
 * @param {string} title
 * @param {unknown} content
 * @param {unknown} [aside] is shown to the right of the title
 */
export function card(title, content, aside) {
  return html`<section class="card"><header><h2>${title}</h2>${aside}</header>${content}</section>`;
}

/** @param {unknown} text */
export function emptyNote(text) {
  return html`<p class="empty">${text}</p>`;
}

/**
 * @param {Level} level
 * @param {unknown} text nothing is shown without one
 */
export function notice(level, text) {
  return when(text, () => html`<p class="notice ${level}" role=${level === 'critical' ? 'alert' : 'status'}>${text}</p>`);
}

/**
 * @template T
 * @param {Resource<T>} source
 * @param {(data: T) => unknown} view
 */
export function loaded({data, error}, view) {
  return data ? view(data) : emptyNote(error ? `Cannot load this: ${error}` : 'Loading…');
}

/** @param {Record<string, unknown>} values those that are empty are left out */
export function factList(values) {
  const shown = Object.entries(values).filter(([, value]) => (Array.isArray(value) ? value.length : value));
  return html`<dl class="facts">${shown.map(([name, value]) =>
    html`<div><dt>${name}</dt><dd>${Array.isArray(value) ? stacked(value) : value}</dd></div>`)}</dl>`;
}

/** @param {unknown[]} items one on each line */
export function stacked(items) {
  return items.map(item => html`<div>${item}</div>`);
}

/**
 * @param {number | undefined} used
 * @param {number | undefined} capacity
 */
export function gauge(used, capacity) {
  if (used === undefined || !capacity) {
    return percent();
  }
  const share = Math.min(1, used / capacity);
  return html`<span class="gauge ${share >= 0.9 ? 'warning' : ''}">
    <progress value=${share} aria-hidden="true"></progress><span>${percent(share)}</span></span>`;
}

/**
 * Browsers offer the clipboard only with TLS or on localhost.
 *
 * @param {string} text
 */
export function commandLine(text) {
  return html`<div class="command"><code>${text}</code>
    ${when(navigator.clipboard, () => button('Copy', () => navigator.clipboard.writeText(text), 'small'))}</div>`;
}
