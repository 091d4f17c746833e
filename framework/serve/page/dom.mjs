// Finds and fills elements. Keys, values and output enter the page only as `textContent`.
/* global document, HTMLElement */

/**
 * @template {Element} T
 * @param {ParentNode} parent
 * @param {string} selector
 * @param {new () => T} type
 * @returns {T}
 */
export function find(parent, selector, type) {
  const element = parent.querySelector(selector);
  if (!(element instanceof type)) throw new Error(`the page has no ${selector}`);
  return element;
}

/**
 * Sets the text of an element, but only if it differs, so that a refresh keeps the user's
 * selection.
 * @param {ParentNode} parent
 * @param {string} selector
 * @param {string} text
 */
export function write(parent, selector, text) {
  const element = find(parent, selector, HTMLElement);
  if (element.textContent !== text) element.textContent = text;
}

/**
 * @param {string} tag
 * @param {string} className
 * @param {...(Node | string)} children
 * @returns {HTMLElement}
 */
export function make(tag, className, ...children) {
  const element = document.createElement(tag);
  element.className = className;
  element.append(...children);
  return element;
}

/**
 * Joins words with spaces. Each word is isolated, so that right-to-left text cannot change their order.
 * @param {string[]} words
 * @returns {(Node | string)[]}
 */
export function joined(words) {
  return words.flatMap(word => [" ", make("bdi", "", word)]).slice(1);
}

/**
 * Sets the children of an element. Like `write`, it replaces only those that differ.
 * @param {Element} parent
 * @param {Element[]} children
 */
export function fill(parent, children) {
  while (children.length < parent.children.length) parent.lastElementChild?.remove();
  children.forEach((child, place) => {
    const old = parent.children[place];
    if (!old) parent.append(child);
    else if (!old.isEqualNode(child)) old.replaceWith(child);
  });
}

/**
 * The CSS class that gives a term, or a side of a partition, one of the style sheet's six colours.
 * @param {number} number
 * @returns {string}
 */
export function colour(number) {
  return `colour-${number % 6}`;
}
