/* Changes a scenario's text in place, so that its comments and layout stay as they are. Each
 * function returns changes in CodeMirror's form. */
import {createScanner, findNodeAtLocation, parseTree, SyntaxKind} from 'jsonc-parser';

const oneLine = value => JSON.stringify(value, null, 1).replace(/(?<=[[{])\n */g, '').replace(/\n *(?=[\]}])/g, '').replace(/\n */g, ' ');
const endOf = node => node.offset + node.length;
const indentOf = (text, node) => /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', node.offset) + 1))[0];

/* Adds a member to an array or object, on a line of its own. */
function append(text, container, member) {
  const last = container.children.at(-1), indent = indentOf(text, container);
  if (!last) return {from: container.offset + 1, insert: `\n${indent}  ${member}\n${indent}`};
  return {from: endOf(last), insert: `,\n${indent}  ${member}`};
}

/* Returns the offset of the comma that follows `from`, skipping comments; or -1. */
function commaAfter(text, from) {
  const scanner = createScanner(text, true);
  scanner.setPosition(from);
  return scanner.scan() === SyntaxKind.CommaToken ? scanner.getTokenOffset() : -1;
}

/* Removes a member of an array or object, with the comma before it or else the one after it. */
function remove(text, member) {
  const siblings = member.parent.children, index = siblings.indexOf(member);
  const comma = commaAfter(text, endOf(siblings[Math.max(0, index - 1)]));
  const endsLine = /^,?\r?\n/.test(text.slice(endOf(member)));
  const from = endsLine ? text.slice(0, member.offset).replace(/\r?\n[ \t]*$/, '').length : member.offset;
  return [{from, to: endOf(member)}, ...comma < 0 ? [] : [{from: comma, to: comma + 1}]];
}

export const valueAt = (text, key) => findNodeAtLocation(parseTree(text) ?? {}, [key])?.value;

export function addToTimeline(text, item) {
  const root = parseTree(text), timeline = findNodeAtLocation(root, ['timeline']);
  if (timeline?.type === 'array') return [append(text, timeline, oneLine(item))];
  return setKey(text, 'timeline', [item]);
}

export function setKey(text, key, value) {
  const root = parseTree(text), old = findNodeAtLocation(root, [key]);
  return [old ? {from: old.offset, to: endOf(old), insert: oneLine(value)} : append(text, root, `"${key}": ${oneLine(value)}`)];
}

/* Returns no change if the key is absent. */
export function removeKey(text, key) {
  const value = findNodeAtLocation(parseTree(text), [key]);
  return value ? remove(text, value.parent) : [];
}

export function removeAction(text, action) {
  const item = findNodeAtLocation(parseTree(text), ['timeline'])?.children
    ?.find(one => findNodeAtLocation(one, ['do'])?.value === action);
  return item ? remove(text, item) : [];
}
