/* Saves the visible part of the picture as an SVG or PNG file. */

/* Implements the part of a canvas's 2D context that draw() uses, by adding elements to an SVG. */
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

  #filled() { return {fill: this.fillStyle, ...this.globalAlpha < 1 && {opacity: this.globalAlpha}}; }

  #stroked() {
    return {...this.#filled(), fill: 'none', stroke: this.strokeStyle, 'stroke-width': this.lineWidth,
      'stroke-linejoin': this.lineJoin, ...this.#dashes.length && {'stroke-dasharray': this.#dashes}};
  }

  /* Many drawing programs do not read colours of the form #rrggbbaa. */
  #add(tag, attributes) {
    const [, fill, alpha] = /^(#\w{6})(\w\w)$/.exec(attributes.fill) ?? [];
    return svgElement(tag, {...attributes, ...fill && {fill, 'fill-opacity': (parseInt(alpha, 16) / 255).toFixed(2)}}, this.svg);
  }

  #text(words, x, y, paint) {
    const [, weight = 400, size] = /^(?:(\d+) )?([\d.]+)px/.exec(this.font);
    const anchor = {left: 'start', center: 'middle', right: 'end'}[this.textAlign];
    this.#add('text', {x, y, 'font-weight': weight, 'font-size': size, 'text-anchor': anchor, ...paint}).textContent = words;
  }

  measureText(words) {
    this.canvasContext.font = this.font;
    return this.canvasContext.measureText(words);
  }

  setLineDash(dashes) { this.#dashes = dashes; }
  beginPath() { this.#path = ''; }
  moveTo(x, y) { this.#path += `M${x},${y}`; }
  lineTo(x, y) { this.#path += `L${x},${y}`; }
  /* The picture draws only full circles. */
  arc(x, y, r) { this.#path += `M${x - r},${y}a${r},${r} 0 1 0 ${2 * r},0a${r},${r} 0 1 0 ${-2 * r},0`; }
  fill() { if (this.#path) this.#add('path', {d: this.#path, ...this.#filled()}); }
  stroke() { if (this.#path) this.#add('path', {d: this.#path, ...this.#stroked()}); }
  fillRect(x, y, width, height) { if (width > 0) this.#add('rect', {x, y, width, height, ...this.#filled()}); }
  strokeRect(x, y, width, height) { if (width > 0) this.#add('rect', {x, y, width, height, ...this.#stroked()}); }
  fillText(words, x, y) { this.#text(words, x, y, this.#filled()); }
  strokeText(words, x, y) { this.#text(words, x, y, this.#stroked()); }
}

function pictureAsSvg(scene, title) {
  const {width, height} = scene.size;
  const svg = svgElement('svg', {width, height, viewBox: `0 0 ${width} ${height}`, 'font-family': FONT});
  svgElement('title', {}, svg).textContent = title;
  draw({...scene, g: new SvgContext(svg, scene.g)});
  return new Blob([new XMLSerializer().serializeToString(svg)], {type: 'image/svg+xml'});
}

function pictureAsPng(scene) {
  const SCALE = 2, {width, height} = scene.size;
  const canvas = element('canvas', undefined, {width: width * SCALE, height: height * SCALE}), g = canvas.getContext('2d');
  g.scale(SCALE, SCALE);
  draw({...scene, g});
  return new Promise(resolve => canvas.toBlob(resolve));
}

function listenToSave(scene) {
  const name = document.querySelector('h1').textContent;
  for (const [ending, render] of [['svg', pictureAsSvg], ['png', pictureAsPng]])
    $(ending).onclick = async () => {
      const href = URL.createObjectURL(await render(scene, name));
      element('a', undefined, {href, download: `${name.replace(/[^\w.-]+/g, '-')}-votes.${ending}`}).click();
      setTimeout(() => URL.revokeObjectURL(href), 60e3);
    };
}
