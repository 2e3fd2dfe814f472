/* Computes edits to a scenario's JSON text that keep its comments and layout. The caller applies the edits. Each has
 * CodeMirror's form of a change: {from, to, insert}. */
import {findNodeAtLocation, parseTree} from 'jsonc-parser';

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
