// Shows a log line with its terminal colors. Other escape sequences are dropped, and invisible characters are escaped.

import {html, nothing} from '../lib/lit-html.js';

const SEQUENCE = /\u001b\[([0-9;?]*[A-Za-z])/;
const INVISIBLE = /[\u0000-\u0008\u000b-\u001f\u007f\u202a-\u202e\u2066-\u2069]/g;

/**
 * @param {string} line
 * @param {string} search is highlighted
 */
export function colored(line, search) {
  let color = '';
  return line.trimEnd().split(SEQUENCE).map((part, at) => {
    if (at % 2 === 1) {
      color = part.endsWith('m') ? nextColor(color, part.slice(0, -1)) : color;
      return nothing;
    }
    const text = part.replace(INVISIBLE, one => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`);
    return html`<span class=${color}>${highlighted(text, search)}</span>`;
  });
}

/**
 * Knows the eight basic colors and their bright forms.
 *
 * @param {string} color
 * @param {string} codes
 */
function nextColor(color, codes) {
  const last = codes.replace(/\b[34]8;.*/, '39').split(';').findLast(code => /^(0*|39|[39][0-7])$/.test(code));
  if (last === undefined) {
    return color;
  }
  return /^[39][1-6]$/.test(last) ? `ansi-${last[1]}` : '';
}

/**
 * @param {string} text
 * @param {string} search
 */
function highlighted(text, search) {
  if (!search) {
    return text;
  }
  const pattern = new RegExp(`(${search.replace(/[^\w\s]/g, '\\$&')})`, 'i');
  return text.split(pattern).map((part, at) => (at % 2 === 1 ? html`<mark>${part}</mark>` : part));
}
