// Line icons on a grid of 16.

import {html} from '../lib/lit-html.js';

const PATHS = {
  overview: 'M2.5 2.5h4.5v6h-4.5zM9.5 2.5h4v3h-4zM9.5 8h4v5.5h-4zM2.5 11h4.5v2.5h-4.5z',
  services: 'M8 1.8l5.5 3v6.4l-5.5 3-5.5-3v-6.4zM2.5 4.8l5.5 3 5.5-3M8 7.8v6.4',
  stack: 'M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3',
  nodes: 'M2 2.5h12v4.5h-12zM2 9h12v4.5h-12zM4.5 4.8h.5M4.5 11.3h.5',
  routes: 'M2 8a6 6 0 1 0 12 0a6 6 0 1 0-12 0h12M8 2c-3.3 3-3.3 9 0 12c3.3-3 3.3-9 0-12',
  volumes: 'M3 4c0-2.7 10-2.7 10 0s-10 2.7-10 0v8c0 2.7 10 2.7 10 0v-8M3 8c0 2.7 10 2.7 10 0',
  timeline: 'M1.5 9h3l2-6 3 10 2-5h3',
  logs: 'M2.5 3.5h11M2.5 6.5h7M2.5 9.5h11M2.5 12.5h5',
  networks: 'M6 2h4v3h-4zM2 11h4v3h-4zM10 11h4v3h-4zM8 5v3M4 11v-3h8v3',
  secrets: 'M3.5 7h9v7h-9zM5.5 7v-2.5a2.5 2.5 0 0 1 5 0v2.5',
  search: 'M2.5 7a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0M10.3 10.3l3.5 3.5',
  menu: 'M2 4h12M2 8h12M2 12h12',
  external: 'M5 11l6-6M6 5h5v5',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export function icon(name) {
  return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${PATHS[name]}></path></svg>`;
}
