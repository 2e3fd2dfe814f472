/* Computes edits to a scenario's JSON text that keep its comments and layout. The caller applies the edits. Each has
 * CodeMirror's form of a change: {from, to, insert}. */
import {createScanner, findNodeAtLocation, parseTree, SyntaxKind} from 'jsonc-parser';

const toOneLineJson = value =>
  JSON.stringify(value, null, 1).replace(/(?<=[[{])\n */g, '').replace(/\n *(?=[\]}])/g, '').replace(/\n */g, ' ');
const endOf = node => node.offset + node.length;
const indentOf = (text, node) => /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', node.offset) + 1))[0];

/* Returns the text change that appends an element or property to a JSON array or object, on a line of its own. */
function changeToAppendChild(text, container, child) {
  const last = container.children.at(-1), indent = indentOf(text, container);
  if (!last) return {from: container.offset + 1, insert: `\n${indent}  ${child}\n${indent}`};
  return {from: endOf(last), insert: `,\n${indent}  ${child}`};
}

/* Returns the offset of the comma that follows `from`, skipping comments; or -1. */
function commaAfter(text, from) {
  const scanner = createScanner(text, true);
  scanner.setPosition(from);
  return scanner.scan() === SyntaxKind.CommaToken ? scanner.getTokenOffset() : -1;
}

/* Returns the text changes that remove an element or property from its JSON array or object. The comma before it is
 * removed too; for the first child, the comma after it. */
function changesToRemoveChild(text, child) {
  const siblings = child.parent.children, index = siblings.indexOf(child);
  const comma = commaAfter(text, endOf(siblings[Math.max(0, index - 1)]));
  const endsLine = /^,?\r?\n/.test(text.slice(endOf(child)));
  const from = endsLine ? text.slice(0, child.offset).replace(/\r?\n[ \t]*$/, '').length : child.offset;
  return [{from, to: endOf(child)}, ...comma < 0 ? [] : [{from: comma, to: comma + 1}]];
}

export const valueAt = (text, key) => findNodeAtLocation(parseTree(text) ?? {}, [key])?.value;

/* Returns the text changes that append an entry to the timeline. If there is no timeline array, they create one. */
export function changesToAddToTimeline(text, entry) {
  const root = parseTree(text), timeline = findNodeAtLocation(root, ['timeline']);
  if (timeline?.type === 'array') return [changeToAppendChild(text, timeline, toOneLineJson(entry))];
  return changesToSetKey(text, 'timeline', [entry]);
}

/* Returns the text changes that set a top-level key, adding the key if it is absent. */
export function changesToSetKey(text, key, value) {
  const root = parseTree(text), old = findNodeAtLocation(root, [key]);
  return [old ? {from: old.offset, to: endOf(old), insert: toOneLineJson(value)} : changeToAppendChild(text, root, `"${key}": ${toOneLineJson(value)}`)];
}

/* Returns the text changes that remove a top-level key, or [] if the key is absent. */
export function changesToRemoveKey(text, key) {
  const value = findNodeAtLocation(parseTree(text), [key]);
  return value ? changesToRemoveChild(text, value.parent) : [];
}

/* Returns the text changes that remove the first timeline entry with this action, or [] if there is none. */
export function changesToRemoveAction(text, action) {
  const entry = findNodeAtLocation(parseTree(text), ['timeline'])?.children
    ?.find(one => findNodeAtLocation(one, ['do'])?.value === action);
  return entry ? changesToRemoveChild(text, entry) : [];
}
