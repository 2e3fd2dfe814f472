/* Edits a scenario's JSON text, and keeps its comments and layout. */
import {createScanner, findNodeAtLocation, parseTree} from 'jsonc-parser';

const toOneLineJson = value =>
  JSON.stringify(value, null, 1).replace(/(?<=[[{])\n */g, '').replace(/\n *(?=[\]}])/g, '').replace(/\n */g, ' ');
const endOf = node => node.offset + node.length;
const indentOf = (text, node) => /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', node.offset) + 1))[0];
const splice = (text, from, to, insert = '') => text.slice(0, from) + insert + text.slice(to);
const nodeAt = (text, path) => findNodeAtLocation(parseTree(text) ?? {}, path);

/* Appends an element or property to a JSON array or object, on a line of its own. */
function withChild(text, container, child) {
  const last = container.children.at(-1), indent = indentOf(text, container), at = last ? endOf(last) : container.offset + 1;
  return splice(text, at, at, last ? `,\n${indent}  ${child}` : `\n${indent}  ${child}\n${indent}`);
}

function offsetOfCommaAfter(text, node) {
  const scanner = createScanner(text, true);
  scanner.setPosition(endOf(node));
  scanner.scan();
  return scanner.getTokenOffset();
}

/* Removes an element or property with its comma, and with its line if nothing else is on it. */
function withoutChild(text, child) {
  const {children} = child.parent, isLast = child === children.at(-1);
  let before = text.slice(0, child.offset), after = text.slice(endOf(child));
  if (!isLast) {
    const comma = offsetOfCommaAfter(text, child) - endOf(child);
    after = splice(after, comma, comma + 1);
  } else if (children.length > 1) {
    const comma = offsetOfCommaAfter(text, children.at(-2));
    before = splice(before, comma, comma + 1);
  }
  return (/^\r?\n/.test(after) ? before.trimEnd() : before) + after;
}

export const valueAt = (text, key) => nodeAt(text, [key])?.value;

/* Sets the value at a path such as ['cluster', 'nodes'], and creates missing parents. undefined removes the value. */
export function withValue(text, path, value) {
  const old = nodeAt(text, path), key = path.at(-1), isIndex = typeof key === 'number';
  if (value === undefined) return old ? withoutChild(text, isIndex ? old : old.parent) : text;
  if (old) return splice(text, old.offset, endOf(old), toOneLineJson(value));
  const parent = nodeAt(text, path.slice(0, -1));
  if (parent?.type !== (isIndex ? 'array' : 'object')) return withValue(text, path.slice(0, -1), isIndex ? [value] : {[key]: value});
  return withChild(text, parent, (isIndex ? '' : `${JSON.stringify(key)}: `) + toOneLineJson(value));
}

/* Sets each [path, value] of the list. */
export const withValues = (text, values) => values.reduce((edited, [path, value]) => withValue(edited, path, value), text);

/* Applies a change from the picture (../picture/choices.js). */
export const withChange = (text, {edits = [], keys, entry}) => withValues(text,
  [...edits, ...Object.entries(keys).map(([key, value]) => [[key], value ?? undefined]), [['timeline', Infinity], entry]]);
