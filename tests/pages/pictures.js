/* Provides test helpers that plot runs and open them in a browser. Canvas content is read back by intercepting the
 * calls that draw text and lines. */
import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {after, afterEach, before} from 'node:test';
import {pathToFileURL} from 'node:url';
import {launch} from './browser.js';

export const {RAFTSIM} = process.env, top = new URL('../..', import.meta.url);
export let browser;
export let folder;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftsim-pages-'));
  browser = await launch();
});
const opened = [];
afterEach(() => Promise.all(opened.splice(0).map(page => page.close())));
after(async () => {
  await browser?.close();
  rmSync(folder, {recursive: true});
});

/* Runs `raftsim plot` on the scenario, and returns the URL of the page that it wrote. */
export function plot(scenario, ...flags) {
  const words = execFileSync(RAFTSIM, ['plot', scenario, '--out', folder, ...flags],
    {cwd: top, encoding: 'utf8', stdio: 'pipe', env: {...process.env, PATH: '/nowhere'}}); // This PATH hides gnuplot.
  return pathToFileURL(words.split('\n')[0]).href;
}

/* Runs in the browser, and hooks the canvas to record the text and arrows of the latest frame. Painting the background
 * marks a new frame, and clears what was recorded. */
function recordCanvasCalls() {
  const {fillText, fillRect, moveTo, lineTo} = CanvasRenderingContext2D.prototype;
  globalThis.drawn = [];
  CanvasRenderingContext2D.prototype.fillRect = function (x, y, width, height) {
    if (this.canvas.id === 'picture' && !x && !y && width > 200) Object.assign(globalThis, {drawn: [], arrows: [], verticals: []});
    if (width === 1 && this.canvas.id === 'picture' && y > 15 && y + height >= this.canvas.clientHeight) globalThis.verticals.push([x, y]);
    fillRect.call(this, x, y, width, height);
  };
  CanvasRenderingContext2D.prototype.fillText = function (words, x, y) {
    const {width} = this.measureText(words);
    if (this.canvas.id === 'clients-view') (globalThis.clientWords ??= new Set()).add(words);
    else globalThis.drawn.push({words, x, y, width, left: this.textAlign === 'center' ? x - width / 2 : x});
    fillText.call(this, words, x, y);
  };
  CanvasRenderingContext2D.prototype.moveTo = function (x, y) {
    this.from = [x, y];
    moveTo.call(this, x, y);
  };
  CanvasRenderingContext2D.prototype.lineTo = function (x, y) {
    if (Math.abs(y - this.from[1]) > 12) globalThis.arrows.push([...this.from, x, y]);
    lineTo.call(this, x, y);
  };
}

/* Opens a run's page in the browser. Anything unexpected is collected in `page.wrong`: console messages, errors,
 * dialogs and requests for other URLs. */
export async function open(url, options = {}) {
  const page = await browser.newPage({viewport: {width: 1280, height: 900}, reducedMotion: 'reduce', ...options});
  opened.push(page);
  page.wrong = [];
  page.on('console', message => page.wrong.push(message.text()));
  page.on('pageerror', error => page.wrong.push(error.message));
  page.on('dialog', dialog => page.wrong.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
  page.on('request', request => request.url().split('#')[0] === url.split('#')[0] || page.wrong.push(request.url()));
  await page.addInitScript(recordCanvasCalls);
  await page.goto(url);
  await page.locator('html[data-ready]').waitFor();
  return page;
}

export function seededRandom(seed) {
  return () => (seed = seed * 48271 % 2147483647) / 2147483647;
}

export const drawnTexts = page => page.evaluate(() => new Promise(resolve =>
  requestAnimationFrame(() => requestAnimationFrame(() => resolve(globalThis.drawn)))));
export const findLabels = async (page, words) => (await drawnTexts(page)).filter(item => item.words === words);
export const text = (page, selector) => page.locator(selector).innerText();
