/* Provides helpers for tests that open the playground from disk, and use it with real clicks and keys. */
import assert from 'node:assert/strict';
import {execFileSync, spawnSync} from 'node:child_process';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {test} from 'node:test';
import {gzipSync} from 'node:zlib';
import {RAFTSIM, browser, folder, top} from './pictures.js';

export const PAGE = new URL(process.env.PLAYGROUND ?? 'build/playground.html', top).href;
export const VERSION = execFileSync(RAFTSIM, ['--version'], {encoding: 'utf8'}).trim().split(' ')[1];
export const SPLIT_VOTE = readFileSync(new URL('scenarios/split-vote.json', top), 'utf8');
export const linkTo = (scenario, version = VERSION) => `#version=${version}&scenario=${gzipSync(scenario).toString('base64url')}`;
export const splitVoteWith = keys => JSON.stringify({...JSON.parse(SPLIT_VOTE), ...keys}, null, 1);

/* Returns the iframe in which the playground shows the output of `raftsim plot`. */
export const picture = page => page.frameLocator('iframe');
export const waitForResult = (page, tab = 'election') => page.locator(`#${tab}:not(.stale):not(.closed)`).waitFor();

/* Defines a test that runs in the playground. It fails if the page makes a request, logs an error, violates its content
 * policy or opens a dialog. It starts on the split vote, with the editor and all controls open. `plain` starts as a
 * new user does. */
export function playgroundTest(testName, {plain = false, fragment = plain ? '' : linkTo(SPLIT_VOTE), ready = true, ...options}, use) {
  test(testName, async () => {
    const page = await browser.newPage({viewport: {width: 1200, height: 900}, reducedMotion: 'reduce',
      permissions: ['clipboard-read', 'clipboard-write'], ...options});
    const wrong = [];
    page.setDefaultTimeout(Number(process.env.TIMEOUT_MS ?? 60e3));
    page.on('console', message => wrong.push(message.text()));
    page.on('pageerror', error => wrong.push(error.message));
    page.on('dialog', dialog => wrong.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
    page.context().on('request', request => request.url().startsWith(PAGE) || /^(blob|data):/.test(request.url()) || wrong.push(request.url()));
    await page.goto(PAGE + fragment);
    try {
      if (ready) await waitForResult(page);
      await page.locator('.cm-content').waitFor({state: 'attached'});
      if (!plain) for (const button of ['#edit', '#more']) await page.locator(button).click();
      await use(page);
    } finally {
      await page.close();
      assert.deepEqual(wrong, []);
    }
  });
}

export async function clickAndSaveDownload(page, button) {
  const [download] = await Promise.all([page.waitForEvent('download'), button.click()]), path = join(folder, download.suggestedFilename());
  await download.saveAs(path);
  return path;
}
export const downloadScenario = async page => readFileSync(await clickAndSaveDownload(page, page.locator('#download')), 'utf8');

async function pasteOverAll(page, box, text) {
  await page.evaluate(copied => navigator.clipboard.writeText(copied), text);
  await box.press('Control+a');
  await page.keyboard.press('Control+v');
}

/* Replaces the whole text in the playground's editor with the scenario. It pastes, because the driver of Firefox
 * imitates insertText by editing the DOM, which leaves an empty first line. */
export async function replaceText(page, scenario) {
  await page.locator('.cm-content').click();
  await pasteOverAll(page, page.locator('.cm-content'), scenario);
}

/* Finds the text `old` with the editor's search, and types `words` in its place. `atOnce` makes that one undo step
 * however slow the machine is: the editor starts a new step after a pause. */
export async function typeOver(page, old, words, {atOnce = false} = {}) {
  await page.locator('.cm-content').click();
  await page.keyboard.press('Control+Home');
  await page.keyboard.press('Control+f');
  await page.keyboard.type(old);
  await page.keyboard.press('Enter');
  await page.keyboard.press('Escape');
  await (atOnce ? page.keyboard.insertText(words) : page.keyboard.type(words));
}

export async function goToTime(page, time) {
  await picture(page).locator('#find').fill(time);
  await page.keyboard.press('Enter');
}

/* Clicks a choice in the "What if?" panel, and waits for the changed run. */
export async function choose(page, label) {
  await picture(page).locator('#offers').getByText(label, {exact: true}).click();
  await picture(page).locator('#whatif').waitFor({state: 'hidden'});
}

/* Returns the JSON that the native raftsim prints for the scenario. */
export function native(scenario, command, ...flags) {
  const file = join(folder, 'native.json');
  writeFileSync(file, scenario);
  return JSON.parse(spawnSync(RAFTSIM, [command, file, ...flags, '--format', 'json'], {encoding: 'utf8', maxBuffer: 1 << 26}).stdout);
}

/* ---- "Test my cluster" ---- */

export const field = (page, label) => page.locator(`#cluster-test [aria-label="${label}"]`);
export const waitForState = (page, state) => page.locator(`#cluster-test [data-state=${state}]`).waitFor();

export const paste = (page, text) => pasteOverAll(page, field(page, 'Settings file'), text);
