/* Tests that every label is legible (legible.js) on the pages of random scenarios, and that none that matters is left
 * out. Odd seeds have a Raft client, and even seeds have topics.
 * tests/pages/run runs this file. Set SEEDS="7 12" to choose the scenarios. */
import assert from 'node:assert/strict';
import {execFileSync, spawnSync} from 'node:child_process';
import {existsSync, readFileSync, readdirSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {test} from 'node:test';
import {pathToFileURL} from 'node:url';
import {judgePage} from './legible.js';
import {RAFTSIM, browser, drawnTexts, folder, open, plot, top} from './pictures.js';
import {fewOrAll} from './thorough.js';

const WIDTHS = [1280, 400];
const seeds = process.env.SEEDS?.split(' ').map(Number) ?? Array.from({length: fewOrAll(2, 40)}, (_, i) => i + 1);

/* Every scenario gets a plot and a report. These commands take turns, each on a scenario with topics and one without. */
const STUDIES = [
  ['report', '--matrix', 'network.loss=0,2%,10%'],
  ['compare', '--set', 'disk.fsync=80ms'],
  ['report', '--matrix', 'network.transport=tcp,messages'],
  ['report', '--matrix', 'disk.fsync=1ms,30ms,400ms', '--matrix', 'network.rtt=2ms,80ms']];

/* A scenario that works only over TCP cannot vary its transport, and gets the first study instead. */
function studyOf(scenario, seed) {
  const study = STUDIES[(seed - 1 >> 1) % STUDIES.length];
  const needsTcp = () => spawnSync(RAFTSIM, ['run', scenario, '--set', 'network.transport=messages']).status === 2;
  return study.includes('network.transport=tcp,messages') && needsTcp() ? STUDIES[0] : study;
}

/* Runs the command, and returns the path of the file with that ending among those that it wrote. */
function write([command, ...flags], scenario, out, ending) {
  const {stderr} = spawnSync(RAFTSIM, [command, scenario, ...flags, '--out', out], {encoding: 'utf8'});
  const file = existsSync(out) && readdirSync(out).find(name => name.endsWith(ending));
  assert.ok(file, stderr);
  return join(out, file);
}

/* Opening a tab is slow, so all scenarios share one. */
let tab;
const errors = [];

async function show(path, width) {
  tab ??= (await browser.newPage({reducedMotion: 'reduce'})).on('pageerror', error => errors.push(error.message));
  await tab.setViewportSize({width, height: path.endsWith('.svg') ? 2000 : 900}); // An SVG shrinks to fit.
  if (tab.url() !== pathToFileURL(path).href) await tab.goto(pathToFileURL(path).href);
}

async function problemsInTab(where, needed = []) {
  const {problems, count, written} = await judgePage(tab);
  problems.push(...needed.filter(words => !written.includes(words)).map(words => `"${words}" is left out`));
  // A phone hides a run's timeline, which may be the only chart.
  const showsNoChart = await tab.locator('figure.wide').count() && !await tab.locator('figure:visible').count();
  assert.ok(count > 3 || showsNoChart, `${where} has only ${count} labels`);
  return [...problems, ...errors.splice(0)].map(problem => `${where}: ${problem}`);
}

/* Returns the names of series and bars that a chart's data file has, but one of its SVGs lacks. */
function namesLeftOut(out) {
  const letters = text => text.replace(/<title>.*?<\/title>|<[^>]*>|&\w+;|[^a-z\d]/gis, '');
  return readdirSync(out).filter(name => name.endsWith('.narrow.svg')).flatMap(narrow => {
    const read = name => readFileSync(join(out, name), 'utf8');
    const names = [...read(narrow.replace('narrow.svg', 'dat')).matchAll(/^(?:#|0 \S+) "(.+)"/gm)].map(([, name]) => name);
    return [narrow, narrow.replace('.narrow', '')].flatMap(file => {
      const shown = letters(read(file).match(/<text.*?<\/text>/gs).join(''));
      return names.filter(name => !shown.includes(name.replace(/[^a-z\d]/gi, ''))).map(name => `${file}: "${name}" is left out`);
    });
  });
}

/* Runs in the browser. Returns what the picture must say: the cause of the selected outage, and what decided the verdict. */
async function wordsThatMatter([data, withFocus]) {
  const {facts} = await unpackRun(data), selected = document.getElementById('which').textContent;
  const outage = facts.outages.find((_, i) => outageName(facts, i) === selected);
  return [outage?.cause, withFocus && facts.focus?.words].filter(Boolean);
}

async function problemsOfCharts(path, widths) {
  const found = namesLeftOut(dirname(path));
  for (const width of widths) {
    await show(path, width);
    found.push(...await problemsInTab(`${path.slice(folder.length)} at ${width} px`));
  }
  return found;
}

/* Judges the picture as it opens, zoomed in, at the previous outage, and with the whole run in view. */
async function problemsOfPicture(path) {
  const found = [], [, data] = /id="data">([^<]*)/.exec(readFileSync(path, 'utf8'));
  for (const width of WIDTHS) {
    await tab?.goto('about:blank');
    await show(path, width);
    await tab.locator('html[data-ready]').waitFor();
    for (const key of ['', '+', 'p', '0']) {
      if (key) await tab.keyboard.press(key);
      await drawnTexts(tab); // This waits for the next frame.
      // Zooming in may move both out of view, and the previous outage may be far from what decided.
      const needed = key === '+' ? [] : await tab.evaluate(wordsThatMatter, [data, key !== 'p']);
      found.push(...await problemsInTab(`the picture at ${width} px${key && `, after key ${key}`}`, needed));
    }
  }
  return found;
}

for (const seed of seeds)
  test(`every label is legible in the plot, picture, report and study of random scenario ${seed}`, async () => {
    const scenario = join(folder, `incident-${seed}.json`), out = name => join(folder, `${name}-${seed}`);
    writeFileSync(scenario, execFileSync('python3', ['-B', 'tests/drawn/objective_incidents.py', seed], {cwd: top}));
    const picture = write(['plot'], scenario, out('plot'), '.html'), study = studyOf(scenario, seed);
    const problems = [
      ...await problemsOfPicture(picture),
      ...await problemsOfCharts(picture.replace(/html$/, 'svg'), [1000]),
      ...await problemsOfCharts(write(['report', '--runs', '8'], scenario, out('report'), 'index.html'), WIDTHS),
      ...await problemsOfCharts(write([...study, '--runs', '4'], scenario, out('study'), 'index.html'), WIDTHS)];
    assert.ok(!problems.length, problems.join('\n'));
  });

test('the test finds each way to spoil a label in an SVG, and accepts a label in its bar or over a hidden grid', async () => {
  const page = await browser.newPage(), label = '<text x="20" y="30">a label</text>';
  const grid = '<path class="gridline" d="M26.5,0V60" stroke="#e4e4e4"/>', line = '<path d="M40,0V60" stroke="#555"/>';
  const background = '<polygon fill="rgb(255, 255, 255)" points="15,10 95,10 95,40 15,40"/>';
  for (const [content, expected] of [
    [`<rect width="150" height="50" fill="orange"/>${label}`, /^$/],
    [grid + background + label, /^$/],
    [grid + label, /struck through/],
    [line + label, /overlaps a line/],
    [line + background + label, /overlaps a line/],
    [`<rect width="40" height="50" fill="#f5d69f"/>${label}`, /overlaps a line, bar/],
    [`${label}<circle cx="40" cy="26" r="2" fill="red"/>`, /overlaps a line, bar or mark/],
    [`${label}<rect width="40" height="50" fill="white"/>`, /is covered/],
    [`<rect width="150" height="50" fill="#222"/>${label}`, /colour of its background/],
    [`${label}<text x="50" y="34">another</text>`, /overlaps "a label"/],
    ['<text x="170" y="30">a label</text>', /leaves its picture/],
    ['<text x="20" y="30">a lab..</text>', /lost its end/]]) {
    await page.setContent(`<svg width="200" height="60" font-family="DejaVu Sans" font-size="16">${content}</svg>`);
    assert.match((await judgePage(page)).problems.join(), expected, content);
  }
  await page.close();
});

test('the test finds a line through the labels on the canvas', async () => {
  const page = await open(plot('scenarios/split-vote.json'));
  assert.deepEqual((await judgePage(page)).problems, []);
  await page.evaluate(() => addEventListener('afterprint', () => document.getElementById('picture').getContext('2d').fillRect(0, 7, 2000, 1)));
  assert.match((await judgePage(page)).problems.join(), /canvas: "[\d.]+ m?s" overlaps a line/);
  await page.close();
});
