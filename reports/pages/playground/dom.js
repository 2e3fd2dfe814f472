/* Provides helpers that put text into the page. None of them parses HTML, because scenarios may be untrusted. */

export const $ = id => document.getElementById(id);

export function element(tag, properties = {}, ...children) {
  const item = Object.assign(document.createElement(tag), properties);
  item.append(...children);
  return item;
}

/* Shows terminal output in `parent`, turning each ANSI colour code into a CSS class. */
export function showOutput(parent, output) {
  const pieces = `\x1b[0m${output}`.split(/\x1b\[([\d;]*)m/), spans = [];
  for (let i = 1; i < pieces.length; i += 2)
    spans.push(element('span', {className: pieces[i].split(';').map(code => `code${code}`).join(' ')}, pieces[i + 1]));
  parent.replaceChildren(...spans);
}

/* Returns how many characters fit into a line of this <pre>. */
export function columnsOf(pre) {
  const context = element('canvas').getContext('2d'), {fontSize, fontFamily} = getComputedStyle(pre);
  context.font = `${fontSize} ${fontFamily}`;
  return Math.floor(pre.clientWidth / context.measureText('0').width);
}

/* Makes the browser save `text` as a JSON file called `name`. */
export function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], {type: 'application/json'}));
  element('a', {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60e3);
}
