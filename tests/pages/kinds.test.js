/* Opens the main kinds of page that raftsim writes, and tries its main jobs. tests/pages/run runs this file in Firefox. */
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {join} from 'node:path';
import {test} from 'node:test';
import {pathToFileURL} from 'node:url';
import {RAFTSIM, browser, drawnTexts, folder, open, plot, text, top} from './pictures.js';

test("a run's page draws its election, finds an event, explains it and steps on", async () => {
  const page = await open(plot('split-vote'));
  assert.ok((await drawnTexts(page)).some(({words}) => words.includes('split vote')));
  await page.locator('#find').fill('n4 votes for n2');
  await page.keyboard.press('Enter');
  assert.match(await text(page, '#why'), /n2 asks for votes[^]*n4 votes for n2/);
  const before = await text(page, '#clock');
  await page.locator('#forth').click();
  assert.notEqual(await text(page, '#clock'), before);
  assert.deepEqual(page.wrong, []);
});

const FEW = ['--runs', '3', '--jobs', '1'];
const COMMANDS = {
  report: ['report', 'leader-crash', ...FEW],
  study: ['report', 'leader-crash', '--matrix', 'network.loss=0,5%', ...FEW],
  comparison: ['compare', 'leader-crash', '--set', 'disk.fsync=50ms', ...FEW],
  overview: ['test', 'scenarios/split-vote.json', 'scenarios/leader-crash.json', ...FEW],
};

/* Runs in the browser. */
function describeReport() {
  const isShown = item => item.getBoundingClientRect().width > 0;
  return {hasVerdict: isShown(document.querySelector('.verdict')), fits: document.documentElement.scrollWidth <= innerWidth,
    hasContent: [...document.querySelectorAll('svg text, tbody td')].some(isShown)};
}

test('a report, a study, a comparison and an overview show their verdict and content without an error', async () => {
  const page = await browser.newPage(), errors = []; // Opening a tab is slow, so they share one.
  page.on('pageerror', error => errors.push(error.message));
  for (const [kind, words] of Object.entries(COMMANDS)) {
    spawnSync(RAFTSIM, [...words, '--out', join(folder, kind)], {cwd: top});
    await page.goto(pathToFileURL(join(folder, kind, 'index.html')).href);
    assert.deepEqual({...await page.evaluate(describeReport), errors}, {hasVerdict: true, fits: true, hasContent: true, errors: []}, kind);
  }
  const firstRow = () => page.locator('tbody tr').first().innerText(), rows = new Set();
  for (let clicks = 0; clicks < 2; clicks++) rows.add(await page.locator('thead button').first().click().then(firstRow));
  assert.equal(rows.size, 2, 'a click on a heading sorts the overview');
  await page.close();
});
