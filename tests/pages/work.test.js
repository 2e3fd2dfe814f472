/* Tests that the playground loses no work, and that keeping it exposes no settings. */
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import {WELCOME} from '../../sim/show/pages/playground/welcome.js';
import {parseFragment} from '../../sim/show/pages/playground/link.js';
import {text, top} from './pictures.js';
import {PAGE, SPLIT_VOTE, downloadScenario, field, linkTo, paste, playgroundTest, replaceText, splitVoteWith, typeOver, waitForResult,
  waitForState} from './playground.js';

const SECRET = 'hunter2-do-not-leak', SETTINGS = `election-timeout: 1700\ninitial-cluster-token: ${SECRET}\n`;
const VALID = splitVoteWith({seed: 42}), INVALID = VALID.replace('"duration"', '"durashun"');

const EXAMPLE = readFileSync(new URL('scenarios/leader-crash.json', top), 'utf8');

const linkedText = async page => (await parseFragment(new URL(page.url()).hash))?.scenario;
const waitUntilIdle = page => page.locator('#output[aria-busy=false]').waitFor({state: 'attached'});
const waitForView = (page, view) => page.locator(`#${view}:not(.closed)`).waitFor();
const asksBeforeLeaving = page => page.evaluate(() => !dispatchEvent(new Event('beforeunload', {cancelable: true})));
const stored = page => page.evaluate(() => JSON.stringify([location.href, history.state, window.name, {...sessionStorage}, {...localStorage}]));

async function editorText(page) {
  await waitUntilIdle(page);
  if (!await page.locator('#download').isVisible()) await page.locator('#more').click();
  return downloadScenario(page);
}

async function undo(page) {
  await page.locator('#undo').click();
  return editorText(page);
}

async function openRow(page, number) {
  await page.locator('#show-cluster-test').click();
  if (!await field(page, 'Settings file').inputValue()) await paste(page, SETTINGS);
  await page.locator('.fault').nth(number).click();
  await waitForResult(page);
  return editorText(page);
}

const pickExample = page => page.locator('#shipped').selectOption({label: 'An etcd leader crashes'});

/* Back and Forward may return before the page has shown the entry. */
async function go(page, way, words) {
  await page[way]();
  await page.waitForFunction(wanted => document.getElementById('editor')?.shadowRoot?.textContent.includes(wanted), words);
  return editorText(page);
}

/* ---- Undo ---- */

playgroundTest('opening a row or an example can be undone, and the row stays out of the address', {}, async page => {
  await replaceText(page, INVALID);
  const row = await openRow(page, 0);
  await typeOver(page, '"seed"', '   "seed"', {atOnce: true});
  const editedRow = await editorText(page), otherRow = await openRow(page, 1);
  assert.equal(page.url(), PAGE);
  await page.locator('#shipped').selectOption('split-vote');
  await waitUntilIdle(page);
  assert.equal(await linkedText(page), SPLIT_VOTE);
  for (const wanted of [otherRow, editedRow, row]) assert.deepEqual([await undo(page), page.url()], [wanted, PAGE]);
  assert.equal(await undo(page), INVALID);
  assert.deepEqual([await undo(page), await linkedText(page)], [SPLIT_VOTE, SPLIT_VOTE]);
  for (let i = 0; i < 2; i++) await page.locator('.cm-content').press('Control+y');
  assert.deepEqual([await editorText(page), page.url()], [row, PAGE]);
  await page.locator('#copy').click();
  await page.locator('#message').getByText('kept out of links').waitFor();
});

playgroundTest('opening a link in the same tab can be undone, and Back restores the text too', {}, async page => {
  await replaceText(page, INVALID);
  await page.goto(PAGE + linkTo(WELCOME));
  await page.locator('.cm-content').getByText('my-cluster').waitFor();
  await page.goBack();
  assert.equal(await editorText(page), INVALID);
  assert.deepEqual([await undo(page), await undo(page)], [WELCOME, INVALID]);
});

playgroundTest('settings and fields that the example or a pasted file replaced can be restored', {plain: true}, async page => {
  const restore = page.getByRole('button', {name: 'restore what was here'});
  const form = () => Promise.all(['Settings file', 'Voters'].map(label => field(page, label).inputValue()));
  await page.locator('#show-cluster-test').click();
  await field(page, 'Settings file').fill(SETTINGS);
  await field(page, 'Voters').fill('5');
  await page.getByRole('button', {name: 'try an example'}).click();
  const example = await form();
  assert.equal(example[1], '');
  await paste(page, 'heartbeat-interval: 50\n');
  for (const wanted of [example, [SETTINGS, '5']]) {
    await restore.click();
    assert.deepEqual(await form(), wanted);
  }
  assert.deepEqual([await restore.count(), await asksBeforeLeaving(page)], [0, true]);
});

playgroundTest('restoring earlier settings keeps those typed since, and the browser asks before it drops either', {plain: true}, async page => {
  const restore = page.getByRole('button', {name: 'restore what was here'}), box = field(page, 'Settings file');
  await page.locator('#show-cluster-test').click();
  await box.fill(SETTINGS);
  await page.getByRole('button', {name: 'try an example'}).click();
  assert.equal(await asksBeforeLeaving(page), true);
  await box.fill('typed later');
  for (const wanted of [SETTINGS, 'typed later']) {
    await restore.click();
    assert.equal(await box.inputValue(), wanted);
  }
});

playgroundTest('a scenario pasted over a row can be linked, but not the row pasted back', {plain: true}, async page => {
  const row = await openRow(page, 0);
  await page.locator('#edit').click();
  await replaceText(page, VALID);
  await page.locator('#copy').click();
  await page.locator('#message').getByText('Copied the link').waitFor();
  assert.equal(await linkedText(page), VALID);
  assert.deepEqual([await undo(page), page.url()], [row, PAGE]);
  for (const key of ['Control+a', 'Control+x', 'Control+v']) await page.locator('.cm-content').press(key);
  assert.deepEqual([await editorText(page), page.url()], [row, PAGE]);
});

/* ---- Back and Forward ---- */

playgroundTest('after an example, Back returns to the typed text and Forward to the example, also after a reload', {}, async page => {
  await replaceText(page, INVALID);
  await pickExample(page);
  for (const reloads of [false, true]) {
    if (reloads) await page.reload();
    assert.equal(await editorText(page), EXAMPLE);
    assert.equal(await go(page, 'goBack', 'durashun'), INVALID);
    assert.equal(await go(page, 'goForward', 'leader-crash'), EXAMPLE);
  }
});

playgroundTest('Back out of the page and Forward again keep the text of each entry', {}, async page => {
  await replaceText(page, INVALID);
  await pickExample(page);
  await replaceText(page, 'half a thought');
  await go(page, 'goBack', 'durashun');
  await page.goBack();
  assert.equal(page.url(), 'about:blank');
  assert.equal(await go(page, 'goForward', 'durashun'), INVALID);
  assert.equal(await go(page, 'goForward', 'half a thought'), 'half a thought');
});

playgroundTest('on a fresh page, Back returns to the table, and Forward to the edited row', {plain: true}, async page => {
  await openRow(page, 0);
  await page.locator('#edit').click();
  await typeOver(page, '"seed"', '"sead"');
  const edited = await editorText(page);
  await page.goBack();
  await waitForView(page, 'cluster-test');
  await waitForState(page, 'done');
  assert.equal(await field(page, 'Settings file').inputValue(), SETTINGS);
  await page.goBack();
  await waitForView(page, 'simulation');
  assert.equal(await editorText(page), WELCOME);
  for (const view of ['cluster-test', 'simulation']) {
    await page.goForward();
    await waitForView(page, view);
  }
  assert.deepEqual([await editorText(page), page.url()], [edited, PAGE]);
});

/* ---- reload ---- */

for (const [kind, edit] of Object.entries({valid: VALID, invalid: INVALID, 'not even JSON': 'half a thought'}))
  playgroundTest(`a reload keeps text that is ${kind}, and so does leaving the page`, {}, async page => {
    await replaceText(page, edit);
    for (const leaveAndReturn of [() => page.reload(), () => page.reload(), () => page.goto('about:blank').then(() => page.goBack())]) {
      await leaveAndReturn();
      assert.equal(await editorText(page), edit);
      assert.equal(await linkedText(page), edit === VALID ? VALID : SPLIT_VOTE);
      assert.equal(await page.locator('#errors li').first().isVisible(), edit !== VALID);
    }
  });

for (const [what, replace] of Object.entries({
  'an example': pickExample,
  'a system': page => page.locator('#system').selectOption('etcd-3.6'),
  'a row': page => openRow(page, 0),
  'a link': page => page.goto(PAGE + linkTo(WELCOME)).then(() => page.locator('.cm-content').getByText('my-cluster').waitFor()),
})) playgroundTest(`after a reload, Undo brings back text that ${what} had replaced`, {}, async page => {
  await replaceText(page, INVALID);
  await replace(page);
  const shown = await editorText(page);
  await page.reload();
  assert.deepEqual([await editorText(page), await undo(page)], [shown, INVALID]);
});

playgroundTest('text whose entry has left the history survives two reloads', {}, async page => {
  await pickExample(page);
  await replaceText(page, INVALID);
  await go(page, 'goBack', 'split-vote');
  await page.locator('#shipped').selectOption('welcome');
  for (let i = 0; i < 2; i++) await editorText(page).then(() => page.reload());
  assert.deepEqual([await editorText(page), await undo(page), await undo(page)], [WELCOME, SPLIT_VOTE, INVALID]);
});

playgroundTest('a reload keeps an edit whose link reaches the address after the reload has begun', {}, async page => {
  await replaceText(page, INVALID);
  await page.evaluate(() => addEventListener('pagehide', () => {
    const [[key, draft]] = Object.entries(sessionStorage);
    sessionStorage.setItem(key, JSON.stringify({...JSON.parse(draft), address: `${location.href}later`}));
    Storage.prototype.setItem = Storage.prototype.removeItem = () => {};
  }));
  await page.reload();
  assert.equal(await editorText(page), INVALID);
});

playgroundTest('a reload keeps a row private, and keeps the form without its file', {plain: true}, async page => {
  await page.locator('#show-cluster-test').click();
  await field(page, 'Voters').fill('5');
  const row = await openRow(page, 0);
  await page.addInitScript(() => { if (window === parent) globalThis.found = JSON.stringify({...sessionStorage}); });
  await page.reload();
  assert.deepEqual([await editorText(page), page.url()], [row, PAGE]);
  assert.doesNotMatch(await page.evaluate(() => globalThis.found) + await stored(page), new RegExp(SECRET));
  await page.locator('#copy').click();
  assert.match(await text(page, '#message'), /kept out of links/);
  await page.goBack();
  await waitForView(page, 'cluster-test');
  assert.deepEqual([await field(page, 'Voters').inputValue(), await field(page, 'Settings file').inputValue()], ['5', '']);
  assert.match(await text(page, '#cluster-refusal'), /settings file was not stored/);
});

playgroundTest('settings in the editor are not stored while the page is open, nor after they were deleted', {}, async page => {
  await replaceText(page, SETTINGS);
  await page.reload();
  assert.equal(await editorText(page), SETTINGS);
  assert.doesNotMatch(await stored(page), new RegExp(SECRET));
  for (const view of ['cluster-test', 'simulation']) await page.locator(`#show-${view}`).click();
  await replaceText(page, VALID);
  await page.addInitScript(() => { if (window === parent) globalThis.found = JSON.stringify({...sessionStorage}); });
  await page.reload();
  assert.doesNotMatch(await page.evaluate(() => globalThis.found), new RegExp(SECRET));
});

playgroundTest('the browser asks before it drops typed settings, or an edit that it refuses to store', {}, async page => {
  await replaceText(page, INVALID);
  await page.locator('#show-cluster-test').click();
  await paste(page, SETTINGS);
  assert.equal(await asksBeforeLeaving(page), false);
  await page.keyboard.type('#');
  assert.equal(await asksBeforeLeaving(page), true);
  await field(page, 'Settings file').clear();
  await page.evaluate(() => { Storage.prototype.setItem = () => { throw new DOMException('full'); }; });
  assert.equal(await asksBeforeLeaving(page), true);
});

playgroundTest('a draft is stored only while the page is hidden, and Undo offers it behind a link that is opened later', {}, async page => {
  const setHidden = value => page.evaluate(hidden => {
    Object.defineProperty(document, 'hidden', {value: hidden, configurable: true});
    document.dispatchEvent(new Event('visibilitychange'));
    delete document.hidden;
  }, value);
  await replaceText(page, INVALID);
  await setHidden(true);
  assert.match(await stored(page), /durashun/);
  await setHidden(false);
  assert.doesNotMatch(await stored(page), /durashun/);
  await asksBeforeLeaving(page);
  assert.doesNotMatch(await stored(page), /durashun/);
  await page.goto('about:blank');
  await page.goto(PAGE + linkTo(VALID));
  await page.locator('#message').getByText('Undo brings back').waitFor();
  assert.deepEqual([await editorText(page), await undo(page)], [VALID, INVALID]);
});

playgroundTest('going back to the table leaves the editor alone', {}, async page => {
  for (const view of ['cluster-test', 'simulation']) await page.locator(`#show-${view}`).click();
  await replaceText(page, INVALID);
  await page.goBack();
  await waitForView(page, 'cluster-test');
  await page.locator('#show-simulation').click();
  assert.equal(await editorText(page), INVALID);
});
