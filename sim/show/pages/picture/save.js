/* Saves the visible part of the plot as an SVG or PNG file. */

/* Stands in for a canvas's 2D context, so that drawScene produces SVG elements. It has only the methods that drawScene
 * uses. */
class SvgContext {
  globalAlpha = 1;
  lineWidth = 1;
  lineJoin = 'miter';
  textAlign = 'left';
  #dashes = [];
  #path = '';

  constructor(svg, canvasContext) {
    this.svg = svg;
    this.canvasContext = canvasContext;
  }

  #fillAttributes() { return {fill: this.fillStyle, ...this.globalAlpha < 1 && {opacity: this.globalAlpha}}; }

  #strokeAttributes() {
    return {...this.#fillAttributes(), fill: 'none', stroke: this.strokeStyle, 'stroke-width': this.lineWidth,
      'stroke-linejoin': this.lineJoin, ...this.#dashes.length && {'stroke-dasharray': this.#dashes}};
  }

  /* Adds an SVG element. A fill of the form #rrggbbaa is split into colour and opacity, because many drawing programs
   * cannot read that form. */
  #addElement(tag, attributes) {
    const [, fill, alpha] = /^(#\w{6})(\w\w)$/.exec(attributes.fill) ?? [];
    return svgElement(tag, {...attributes, ...fill && {fill, 'fill-opacity': (parseInt(alpha, 16) / 255).toFixed(2)}}, this.svg);
  }

  #addText(words, x, y, paint) {
    const [, weight = 400, size] = /^(?:(\d+) )?([\d.]+)px/.exec(this.font);
    const anchor = {left: 'start', center: 'middle', right: 'end'}[this.textAlign];
    this.#addElement('text', {x, y, 'font-weight': weight, 'font-size': size, 'text-anchor': anchor, ...paint}).textContent = words;
  }

  measureText(words) {
    this.canvasContext.font = this.font;
    return this.canvasContext.measureText(words);
  }

  setLineDash(dashes) { this.#dashes = dashes; }
  beginPath() { this.#path = ''; }
  moveTo(x, y) { this.#path += `M${x},${y}`; }
  lineTo(x, y) { this.#path += `L${x},${y}`; }
  /* Adds a full circle and ignores the angles, because the plot has no partial arcs. */
  arc(x, y, r) { this.#path += `M${x - r},${y}a${r},${r} 0 1 0 ${2 * r},0a${r},${r} 0 1 0 ${-2 * r},0`; }
  fill() { if (this.#path) this.#addElement('path', {d: this.#path, ...this.#fillAttributes()}); }
  stroke() { if (this.#path) this.#addElement('path', {d: this.#path, ...this.#strokeAttributes()}); }
  fillRect(x, y, width, height) {
    if (width > 0) this.#addElement('rect', {x, y, width, height, ...this.#fillAttributes()});
  }
  strokeRect(x, y, width, height) {
    if (width > 0) this.#addElement('rect', {x, y, width, height, ...this.#strokeAttributes()});
  }
  fillText(words, x, y) { this.#addText(words, x, y, this.#fillAttributes()); }
  strokeText(words, x, y) { this.#addText(words, x, y, this.#strokeAttributes()); }
}

function renderSvg(scene, title) {
  const {width, height} = scene.size;
  const svg = svgElement('svg', {width, height, viewBox: `0 0 ${width} ${height}`, 'font-family': FONT});
  svgElement('title', {}, svg).textContent = title;
  drawScene({...scene, surfaces: null, g: new SvgContext(svg, scene.g)});
  return new Blob([new XMLSerializer().serializeToString(svg)], {type: 'image/svg+xml'});
}

function renderPng(scene) {
  const SCALE = 2, {width, height} = scene.size;
  const canvas = element('canvas', undefined, {width: width * SCALE, height: height * SCALE}), g = canvas.getContext('2d');
  g.scale(SCALE, SCALE);
  drawScene({...scene, surfaces: null, g});
  return new Promise(resolve => canvas.toBlob(resolve));
}

/* Downloads the blob as a file that is named after the run. */
function download(blob, suffix) {
  const name = document.querySelector('h1').textContent.replace(/[^\w.-]+/g, '-'), href = URL.createObjectURL(blob);
  element('a', undefined, {href, download: name + suffix}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60e3);
}

/* Makes the SVG and PNG buttons download the visible part of the plot. */
function listenToDownloadButtons(scene) {
  for (const [ending, render] of [['svg', renderSvg], ['png', renderPng]])
    $(ending).onclick = async () => download(await render(scene, document.querySelector('h1').textContent), `-votes.${ending}`);
}
