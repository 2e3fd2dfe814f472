/* Changes a scenario's text in place, so that its comments and layout stay as they are. Each
 * function returns changes in CodeMirror's form. */
import {createScanner, findNodeAtLocation, parseTree, SyntaxKind} from 'jsonc-parser';

const toOneLineJson = value =>
  JSON.stringify(value, null, 1).replace(/(?<=[[{])\n */g, '').replace(/\n *(?=[\]}])/g, '').replace(/\n */g, ' ');
const endOf = node => node.offset + node.length;
const indentOf = (text, node) => /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', node.offset) + 1))[0];

/* Returns the text change that appends a member to a JSON array or object, on a line of its own. */
function appendMember(text, container, member) {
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

/* Returns the text changes that remove a member from a JSON array or object. The comma before the member is removed
 * too; for the first member, the comma after it. */
function removeMember(text, member) {
  const siblings = member.parent.children, index = siblings.indexOf(member);
  const comma = commaAfter(text, endOf(siblings[Math.max(0, index - 1)]));
  const endsLine = /^,?\r?\n/.test(text.slice(endOf(member)));
  const from = endsLine ? text.slice(0, member.offset).replace(/\r?\n[ \t]*$/, '').length : member.offset;
  return [{from, to: endOf(member)}, ...comma < 0 ? [] : [{from: comma, to: comma + 1}]];
}

export const valueAt = (text, key) => findNodeAtLocation(parseTree(text) ?? {}, [key])?.value;

export function addToTimeline(text, item) {
  const root = parseTree(text), timeline = findNodeAtLocation(root, ['timeline']);
  if (timeline?.type === 'array') return [appendMember(text, timeline, toOneLineJson(item))];
  return setKey(text, 'timeline', [item]);
}

export function setKey(text, key, value) {
  const root = parseTree(text), old = findNodeAtLocation(root, [key]);
  return [old ? {from: old.offset, to: endOf(old), insert: toOneLineJson(value)} : appendMember(text, root, `"${key}": ${toOneLineJson(value)}`)];
}

/* Returns the text changes that remove a top-level key, or [] if the key is absent. */
export function removeKey(text, key) {
  const value = findNodeAtLocation(parseTree(text), [key]);
  return value ? removeMember(text, value.parent) : [];
}

export function removeAction(text, action) {
  const item = findNodeAtLocation(parseTree(text), ['timeline'])?.children
    ?.find(one => findNodeAtLocation(one, ['do'])?.value === action);
  return item ? removeMember(text, item) : [];
}
