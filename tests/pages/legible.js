/* Defines when a label is legible, and finds the labels of a page that are not, in its SVGs and on its canvas.
 *
 * The test looks at pixels, so it needs no list of the lines, bars and marks that a picture may have. It paints each
 * picture four times:
 *   whole    everything
 *   letters  only the labels
 *   backed   everything but the labels
 *   shapes   everything but the labels, their opaque backgrounds and the grid */

/* Runs in the browser. `labels` holds {words, box}, and `layers` the four ImageData. A label is legible if
 *   - it lies within the picture, and has not lost its end to an ellipsis;
 *   - it shares no pixel of its box with another label;
 *   - nothing is painted over it, and it stands out from its background;
 *   - the colour right behind its letters is flat, so it is either wholly inside a bar or wholly outside;
 *   - its opaque background, if it has one, hides nothing but light grid lines and tints. */
function judgeLabels(labels, {whole, letters, backed, shapes}) {
  const FLAT = 12, LIGHT = 40, CONTRAST = 80, INK = 64, SOLID = 200; // Each is a part of 255.
  const {width, height} = whole, found = [], boxes = [];
  const pixelsIn = ([left, top, right, bottom]) => {
    const pixels = [];
    for (let y = Math.max(0, Math.round(top)); y < Math.min(height, Math.round(bottom)); y++)
      for (let x = Math.max(0, Math.round(left)); x < Math.min(width, Math.round(right)); x++) pixels.push(y * width + x);
    return pixels;
  };
  const range = values => [Math.min(...values), Math.max(...values)];
  const overChannels = measure => Math.max(...[0, 1, 2].map(measure));
  const spread = ({data}, pixels) => overChannels(c => range(pixels.map(i => data[4 * i + c])).reduce((least, most) => most - least));
  const distance = (one, other, i) => overChannels(c => Math.abs(one.data[4 * i + c] - other.data[4 * i + c]));
  const alpha = i => letters.data[4 * i + 3];
  const isCovered = i => overChannels(c =>
    Math.abs(whole.data[4 * i + c] - (alpha(i) * letters.data[4 * i + c] + (255 - alpha(i)) * backed.data[4 * i + c]) / 255)) > 255 - SOLID + FLAT;
  for (const {words, box: outline} of labels) {
    const ink = pixelsIn(outline).filter(i => alpha(i) > INK), say = problem => found.push(`"${words}" ${problem}`);
    const [left, right] = range(ink.map(i => i % width)), [top, bottom] = range(ink.map(i => Math.floor(i / width)));
    const box = [left, top, right + 1, bottom + 1];
    if (!ink.length || outline[0] < -1 || outline[2] > width + 1 || top === 0 || bottom === height - 1) say('leaves its picture');
    else if (/(\u2026|\.\.)$/.test(words)) say('has lost its end');
    else if (spread(shapes, pixelsIn(box)) > LIGHT) say('overlaps a line, bar or mark');
    else if (spread(backed, ink) > FLAT) say('is struck through by a light line or an edge');
    else if (ink.some(i => alpha(i) > SOLID && isCovered(i))) say('is covered');
    else if (!ink.some(i => distance(letters, backed, i) > CONTRAST)) say('has the colour of its background');
    for (const [other, near] of boxes)
      if (box[0] < near[2] && near[0] < box[2] && box[1] < near[3] && near[1] < box[3]) say(`overlaps "${other}"`);
    boxes.push([words, box]);
  }
  return found;
}

/* Runs in the browser. Returns each visible SVG that has labels: its size, its labels, and its layers as XML. */
function readSvgs() {
  const css = [...document.querySelectorAll('style')].map(style => style.textContent).join('\n');
  const BACKGROUNDS = 'polygon[fill="rgb(255, 255, 255)"]';
  const hidden = {whole: 'none', letters: ':is(path, polygon, polyline, rect, circle, use, image)', backed: 'text',
    shapes: `text, .gridline, ${BACKGROUNDS}`};
  return [...document.querySelectorAll('svg:has(text)')].filter(svg => svg.getBoundingClientRect().width).map(svg => {
    const frame = svg.getBoundingClientRect(), [width, height] = [frame.width, frame.height].map(Math.round);
    const labels = [...svg.querySelectorAll('text')].filter(text => text.textContent.trim()).map(text => {
      const {left, top, right, bottom} = text.getBoundingClientRect();
      return {words: text.textContent.trim(), box: [left - frame.left, top - frame.top, right - frame.left, bottom - frame.top]};
    });
    const copy = svg.cloneNode(true), {fontFamily} = getComputedStyle(svg.querySelector('text'));
    for (const [name, value] of Object.entries({width, height})) copy.setAttribute(name, value);
    const xml = new XMLSerializer().serializeToString(copy).replace(/<\/svg>$/, '');
    const common = `${css} :root { max-height: none !important } text:not([font-family*=Mono] *) { font-family: ${fontFamily} }`;
    const endings = Object.entries(hidden).map(([layer, selector]) =>
      [layer, `<style><![CDATA[${common} ${selector} { display: none }]]></style></svg>`]);
    return {name: svg.getAttribute('aria-label') ?? 'SVG', width, height, labels, xml, endings};
  });
}

/* Runs in the browser, on an empty page, because the security policy of raftsim's pages forbids images. */
async function paintSvg({width, height, xml, endings}) {
  const layers = {};
  for (const [layer, ending] of endings) {
    const image = new Image(), g = new OffscreenCanvas(width, height).getContext('2d', {willReadFrequently: true});
    image.src = URL.createObjectURL(new Blob([xml, ending], {type: 'image/svg+xml'}));
    await image.decode();
    g.fillStyle = 'white';
    if (layer !== 'letters') g.fillRect(0, 0, width, height);
    g.drawImage(image, 0, 0);
    URL.revokeObjectURL(image.src);
    layers[layer] = g.getImageData(0, 0, width, height);
  }
  return layers;
}

/* Runs in the browser. Returns the labels and layers of a run's picture, with the time cursor that lies over it. */
function paintCanvas() {
  const canvas = document.getElementById('picture'), g = canvas.getContext('2d'), labels = [], layers = {};
  const omitted = {letters: ['fillRect', 'strokeRect', 'fill', 'stroke', 'strokeText'], backed: ['fillText'],
    shapes: ['fillText', 'strokeText'], whole: []};
  const redraw = () => dispatchEvent(new Event('afterprint'));
  for (const [layer, methods] of Object.entries(omitted)) {
    for (const method of methods) g[method] = () => {};
    if (layer === 'shapes') g.fillText = (words, x, y) => {
      const size = g.measureText(words);
      labels.push({words, box: [x - size.actualBoundingBoxLeft, y - size.actualBoundingBoxAscent - 1,
        x + size.actualBoundingBoxRight, y + size.actualBoundingBoxDescent + 1]});
    };
    redraw();
    const frame = canvas.getBoundingClientRect();
    for (const part of document.querySelectorAll('#cursor, #cursor *')) {
      const {left, top, width, height} = part.getBoundingClientRect();
      g.fillStyle = getComputedStyle(part).backgroundColor;
      g.fillRect(left - frame.left, top - frame.top, width, height);
    }
    layers[layer] = g.getImageData(0, 0, canvas.width, canvas.height);
    for (const method of methods) delete g[method];
  }
  redraw();
  return [labels, layers];
}

let emptyPage;

/* Returns a sentence for each label of the page that is not legible, the number of labels that it judged, and
 * the text on its canvas. */
export async function judgePage(page) {
  const problems = [];
  let count = 0, written = '';
  emptyPage ??= await page.context().browser().newPage();
  for (const svg of await page.evaluate(readSvgs)) {
    const found = await emptyPage.evaluate(`(async svg => (${judgeLabels})(svg.labels, await (${paintSvg})(svg)))(${JSON.stringify(svg)})`);
    problems.push(...found.map(problem => `${svg.name}: ${problem}`));
    count += svg.labels.length;
  }
  if (await page.locator('canvas#picture').count()) {
    const [labels, found] = await page.evaluate(`(drawn => [drawn[0].map(({words}) => words), (${judgeLabels})(...drawn)])((${paintCanvas})())`);
    problems.push(...found.map(problem => `canvas: ${problem}`));
    count += labels.length;
    written = labels.join(' ');
  }
  return {problems, count, written};
}
