/* Lays out the members `judgement` and `page` of raftsim's JSON. sim/show/document.h describes `page`; all its
 * sentences come from the functions that print for the terminal. */
import {element} from '../dom.js';

const PATHS_SHOWN = 4;

export const verdictOf = ({judgement, light}) =>
  element('p', {className: `report-verdict light-${light}`}, element('strong', {}, judgement.word), ' ', judgement.reason);

export const sectionOf = (title, ...children) => element('section', {}, title ? element('h2', {}, title) : '', ...children);

export const labelled = (label, ...children) =>
  element('div', {className: 'labelled'}, element('span', {}, label), element('div', {}, ...children));

/* Turns `words in backticks` into code. */
const painted = (tag, {text = '', paint = 'none'}, ...more) => element(tag, {className: `paint-${paint}`},
  ...text.split(/`([^`]+)`/).map((part, index) => index % 2 ? element('code', {}, part) : part), ...more);

const pathText = path => path.map(step => typeof step === 'number' ? `[${step}]` : `.${step}`).join('').slice(1);

const applyButton = ({edits}, edit) => labelled('', element('button', {className: 'apply', onclick: () => edit(edits)}, 'Apply'),
  element('small', {}, ` changes ${edits.slice(0, PATHS_SHOWN).map(([path]) => pathText(path)).join(', ')}`,
    edits.length > PATHS_SHOWN ? ` and ${edits.length - PATHS_SHOWN} more` : ''));

const cellOf = (tag, cell, edit) => painted(tag, cell, cell.below ? element('small', {}, cell.below) : '',
  cell.edits ? applyButton(cell, edit) : '');

const tableOf = ({caption, rows}, edit) => element('div', {className: 'report-table', tabIndex: 0}, element('table', {},
  caption ? element('caption', {}, caption) : '',
  ...rows.map((cells, index) => element('tr', {}, ...cells.map(cell => cellOf(index ? 'td' : 'th', cell, edit))))));

const resultsOf = ({results}) => element('div', {className: 'report-results'}, ...results.map(({what, value, caption}) =>
  element('div', {}, element('span', {}, what), element('strong', {}, value), element('small', {}, caption))));

function itemOf(item, edit) {
  if (item.rows) return tableOf(item, edit);
  if (item.results) return resultsOf(item);
  if (item.edits) return applyButton(item, edit);
  return 'label' in item ? labelled(item.label, painted('p', item)) : painted('p', item);
}

/* Returns an element for each section. An Apply button calls `edit`. */
export const sectionsOf = ({page}, edit) => page.map(({title, items}) => sectionOf(title, ...items.map(item => itemOf(item, edit))));
