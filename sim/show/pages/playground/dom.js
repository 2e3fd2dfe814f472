/* Provides helpers that put text into the page. None of them parses HTML, because scenarios may be untrusted. */

export const $ = id => document.getElementById(id);

export function element(tag, properties = {}, ...children) {
  const item = Object.assign(document.createElement(tag), properties);
  item.append(...children);
  return item;
}

/* Makes the browser save `text` as a JSON file called `name`. */
export function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], {type: 'application/json'}));
  element('a', {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60e3);
}
