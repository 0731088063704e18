// Creates and updates elements. Texts of users are always set as text, never parsed as HTML.

/** Creates an element with attributes and children. Attributes that start with "on" are event handlers. */
export function make(name, attributes = {}, ...children) {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith('on')) {
      element.addEventListener(key.slice(2), value);
    } else if (value === true) {
      element.setAttribute(key, '');
    } else if (value !== false && value !== undefined && value !== null) {
      element.setAttribute(key, value);
    }
  }
  element.append(...children.filter(child => child !== undefined && child !== null && child !== false));
  return element;
}

/** Sets a text only if it differs, so that a selection stays. */
export function write(element, text) {
  const wanted = String(text ?? '');
  if (element.textContent !== wanted) {
    element.textContent = wanted;
  }
  return element;
}

/** Sets an attribute only if it differs; false removes it. */
export function set(element, name, value) {
  if (value === false || value === undefined || value === null) {
    element.removeAttribute(name);
  } else if (element.getAttribute(name) !== String(value)) {
    element.setAttribute(name, value);
  }
  return element;
}

export function show(element, visible) {
  if (element.hidden === visible) {
    element.hidden = !visible;
  }
  return element;
}

const kept = new WeakMap();

/**
 * Updates the children of an element to match a list. Elements of known items are kept, and with them focus, selection and
 * scrolling.
 *
 * @param create creates the element of an item
 * @param update writes the item's data to it
 */
export function list(parent, items, key, create, update) {
  const before = kept.get(parent) ?? new Map();
  const after = new Map();
  let next = parent.firstChild;
  for (const item of items) {
    const id = key(item);
    const element = before.get(id) ?? create(item);
    update?.(element, item);
    after.set(id, element);
    if (element === next) {
      next = next.nextSibling;
    } else {
      parent.insertBefore(element, next);
    }
  }
  for (const [id, element] of before) {
    if (after.get(id) !== element) {
      element.remove();
    }
  }
  kept.set(parent, after);
}

/** Creates a table with a fixed head, and returns its body for list(). */
export function table(...columns) {
  const body = make('tbody');
  return {
    element: make('div', {class: 'scroll'}, make('table', {},
      make('thead', {}, make('tr', {}, ...columns.map(column => make('th', {scope: 'col'}, column)))), body)),
    body,
  };
}

/** Fills the cells of a row; phones show each cell with the name of its column. */
export function cells(row, names, values) {
  values.forEach((value, at) => {
    let cell = row.children[at];
    if (!cell) {
      cell = row.appendChild(make('td', {'data-name': names[at]}));
    }
    if (value instanceof Node) {
      if (cell.firstChild !== value) {
        cell.replaceChildren(value);
      }
    } else {
      write(cell, value);
    }
    cell.classList.toggle('empty', value === '' || value === undefined || value === null);
  });
}
