/* Tests the playground's editor, menus, links and limits. `tests/pages/run PROGRAM playground` runs it. */
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import {gunzipSync} from 'node:zlib';
import {WELCOME} from '../../sim/show/pages/playground/welcome.js';
import {text, top} from './pictures.js';
import {PAGE, SPLIT_VOTE, VERSION, choose, clickAndSaveDownload, downloadScenario, goToTime, linkTo, picture, playgroundTest,
  replaceText, splitVoteWith, typeOver, waitForResult} from './playground.js';

const HUGE = JSON.stringify({duration: '1s', cluster: {nodes: 30, brokers: 27, raft: {preset: 'kraft-4.3'}},
  topics: [{name: 't', partitions: 1000000, replication_factor: 9}]});

playgroundTest('the menus load a shipped scenario, or a system and a fault with its objectives', {}, async page => {
  await page.locator('#shipped').selectOption('leader-crash');
  await waitForResult(page);
  assert.equal(await downloadScenario(page), readFileSync(new URL('scenarios/leader-crash.json', top), 'utf8'));
  await page.locator('#system').selectOption('etcd-3.6');
  await page.locator('#fault').selectOption('partition');
  await waitForResult(page);
  assert.match(await text(picture(page), '#head'), /met\s*client.wait_ms/);
  await page.locator('#system').selectOption('kraft-4.3');
  await waitForResult(page);
  assert.equal(JSON.parse(await downloadScenario(page)).name, 'kraft-4.3-partition');
});

playgroundTest('a typed edit changes the verdict', {}, async page => {
  await typeOver(page, '<= 1s', '<= 100ms');
  await waitForResult(page);
  assert.equal(await picture(page).locator('#verdict').getAttribute('class'), 'red');
});

playgroundTest('the editor completes a key and a preset from the schema', {}, async page => {
  await typeOver(page, '"paper"', '"nom');
  await page.locator('.cm-tooltip-autocomplete').getByText('"nomad"', {exact: true}).click();
  await typeOver(page, '"seed": 1', '"stric');
  await page.locator('.cm-tooltip-autocomplete').getByText('"strict"').click();
  await page.keyboard.type('true');
  const {cluster, strict} = JSON.parse(await downloadScenario(page));
  assert.deepEqual([cluster.raft.preset, strict], ['nomad', true]);
});

playgroundTest('all errors are marked in place, and the old verdict is marked as outdated', {}, async page => {
  await replaceText(page, SPLIT_VOTE.replace('Two', '\u00e9\u{1f600}').replace('"duration"', '"durashun"').replace('"crash", "node"', '"crahs", "node"'));
  await page.locator('#errors li').nth(1).waitFor();
  assert.deepEqual(await page.locator('.cm-lintRange-error').allTextContents(), ['"durashun"', '"crahs"']);
  for (const sign of ['#election.stale', '#outdated']) await page.locator(sign).waitFor();
  await page.locator('#errors button').first().click();
  await page.keyboard.insertText('"duration"');
  await page.locator('#errors li').nth(1).waitFor({state: 'detached'});
  await page.locator('#errors button').click();
  await page.keyboard.insertText('"crash"');
  await waitForResult(page);
  assert.equal(await page.locator('#errors li, .cm-lintRange-error').count(), 0);
});

playgroundTest('clicks crash, pause and cut at the cursor, keep the cursor and zoom, and can be undone', {}, async page => {
  const frame = picture(page), place = () => frame.locator('#cursor').evaluate(cursor => parseFloat(/[\d.]+/.exec(cursor.style.transform)));
  await frame.locator('#shorten').uncheck();
  await goToTime(page, '2.05s');
  await frame.locator('#in').click();
  await frame.locator('#whole').hover();
  const before = await place();
  await frame.locator('#ring .node').nth(3).click();
  await choose(page, 'crash');
  await frame.locator('#ring .node').nth(4).click();
  await choose(page, 'pause');
  await frame.locator('#ring .wire').nth(4).click();
  await choose(page, 'cut');
  assert.deepEqual(JSON.parse(await downloadScenario(page)).timeline.slice(2).map(one => [one.at, one.do, one.node ?? one.from + one.to]),
    /* Each fault begins 1 microsecond after the previous fault. */
    [['2.05s', 'crash', 'n4'], ['2.050001s', 'pause', 'n5'], ['2.050002s', 'cut', 'n2n3']]);
  assert.equal(parseFloat(await text(frame, '#clock')), 2.05);
  assert.ok(Math.abs(await place() - before) < 1);
  assert.match(await text(frame, '#faults'), /crash n4.*pause n5.*cut/);
  await page.locator('#undo').click();
  await waitForResult(page);
  await frame.locator('#picture').press('Control+z');
  await frame.locator('#faults').filter({hasNotText: 'pause'}).waitFor();
  await page.locator('#undo').click();
  assert.equal(await downloadScenario(page), SPLIT_VOTE);
});

playgroundTest("a fault that is added to a starter lasts as long as asked", {}, async page => {
  await page.locator('#system').selectOption('etcd-3.6');
  await waitForResult(page);
  await goToTime(page, '1s');
  await picture(page).locator('#nodes tr').filter({hasText: 'follow'}).first().locator('button').click();
  await picture(page).locator('#lasts').fill('10s');
  await choose(page, 'pause');
  await goToTime(page, '10.9s');
  assert.match(await text(picture(page), '#faults'), /pause/);
  await picture(page).locator('#nodes button').first().click();
  assert.equal(await picture(page).locator('#lasts').inputValue(), '', 'the next fault starts without a duration');
});

playgroundTest('undoing a choice from a menu clears the menu', {}, async page => {
  await page.locator('#system').selectOption('nomad');
  await page.locator('#undo').click();
  assert.deepEqual([await page.locator('#system').inputValue(), await downloadScenario(page)], ['', SPLIT_VOTE]);
});

playgroundTest('a scenario that needs too much memory is stopped, and leaves the page usable', {fragment: linkTo(HUGE), ready: false}, async page => {
  await page.locator('#message').getByText('out of memory').waitFor();
  await replaceText(page, SPLIT_VOTE);
  await waitForResult(page);
});

playgroundTest('a copied link names the version and restores the scenario', {}, async page => {
  await typeOver(page, '"seed": 1', '"seed": 42');
  await page.locator('#copy').click();
  await page.locator('#message').getByText('Copied').waitFor();
  const link = await page.evaluate(() => navigator.clipboard.readText()), scenario = SPLIT_VOTE.replace('"seed": 1', '"seed": 42');
  assert.ok(link.startsWith(`${PAGE}#version=${VERSION}&scenario=`));
  assert.equal(String(gunzipSync(Buffer.from(link.split('scenario=')[1], 'base64url'))), scenario);
  await page.goto('about:blank');
  await page.goto(link);
  await waitForResult(page);
  await page.locator('#more').click();
  assert.equal(await downloadScenario(page), scenario);
});

playgroundTest('settings that are pasted into the editor by mistake stay out of the link', {}, async page => {
  await replaceText(page, 'initial-cluster-token: secret');
  await page.locator('#errors li').waitFor();
  await page.locator('#copy').click();
  assert.match(await text(page, '#message'), /Fix the errors/);
  assert.equal(String(gunzipSync(Buffer.from(page.url().split('scenario=')[1], 'base64url'))), SPLIT_VOTE);
});

playgroundTest('a link that is copied right after an edit waits until the edit is checked', {}, async page => {
  for (const [pasted, answer] of [['initial-cluster-token: secret', 'Fix the errors'], [splitVoteWith({seed: 2}), 'Copied']]) {
    await page.locator('.cm-content').press('Control+a');
    await page.locator('.cm-content').evaluate((content, words) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', words);
      content.dispatchEvent(Object.assign(new Event('paste'), {clipboardData})); // Firefox empties a script's ClipboardEvent.
      document.getElementById('copy').click();
    }, pasted);
    await page.locator('#message').getByText(answer).waitFor();
  }
});

const ENDLESS = splitVoteWith({duration: '1000h'});

playgroundTest('an endless scenario shows progress, can be stopped, and leaves the page usable', {fragment: linkTo(ENDLESS), ready: false}, async page => {
  await page.locator('#progress').getByText(/\d/).waitFor();
  await page.locator('#stop').click();
  await page.locator('#message').getByText('Stopped').waitFor();
  await page.locator('#copy').click();
  await page.locator('#message').getByText('Let a run finish').waitFor();
  await typeOver(page, '1000h', '4s');
  await waitForResult(page);
});

playgroundTest('a long run reports each phase, and no stale time left', {}, async page => {
  await page.evaluate(() => { globalThis.setTimeout = () => 0; }); // A slow machine must not reach the time limit.
  const afterRecording = page.locator('#progress').evaluate(line => new Promise(resolve => {
    let wasRecording = false, hasStarted = false;
    new MutationObserver(() => {
      const isRecording = /of .* recorded for the page/.test(line.textContent);
      hasStarted ||= !line.parentNode.hidden;
      if ((wasRecording && !isRecording) || (hasStarted && line.parentNode.hidden)) resolve([wasRecording, line.textContent]);
      wasRecording = isRecording;
    }).observe(line.parentNode, {childList: true, subtree: true, attributes: true});
  }));
  await replaceText(page, WELCOME.replace('10s', '3h').replace('"nodes": 5', '"nodes": 9'));
  assert.deepEqual(await afterRecording, [true, 'plot: preparing the result']);
});

playgroundTest('an endless scenario is stopped at the time limit', {ready: false}, async page => {
  await page.clock.install();
  await page.goto('about:blank');
  await page.goto(PAGE + linkTo(ENDLESS));
  await page.locator('#progress').getByText(/\d/).waitFor();
  await page.clock.fastForward(21e3);
  await page.locator('#message').getByText("this page's limit").waitFor();
});

for (const [what, fragment] of [['cut off', linkTo(SPLIT_VOTE).slice(0, -30)], ['not a link of ours', '#%%<img src=x>'],
  ['too large', linkTo(' '.repeat(50e6))]])
  playgroundTest(`a link that is ${what} is reported, and the healthy cluster is shown`, {fragment}, async page => {
    assert.match(await text(page, '#message'), /damaged or too large/);
    assert.equal(await downloadScenario(page), WELCOME);
  });

playgroundTest('a link of another version runs, with a warning', {fragment: linkTo(SPLIT_VOTE, '0.1.0')}, async page =>
  assert.match(await text(page, '#message'), /from raftsim 0\.1\.0/));

const MARKUP = '</script><img src=//x.invalid onerror=alert(1)>';

playgroundTest('markup in names stays text in the picture, the errors and the SVG',
  {fragment: linkTo(splitVoteWith({name: MARKUP, description: MARKUP, timeline: [{id: MARKUP, at: '2s', do: 'crash', node: 'n1'}]}))}, async page => {
    assert.equal(await picture(page).locator('h1').textContent(), MARKUP);
    assert.ok(!readFileSync(await clickAndSaveDownload(page, picture(page).locator('#svg')), 'utf8').includes('<img'));
    await replaceText(page, splitVoteWith({[MARKUP]: 1}));
    await page.locator('#errors').getByText('<img').waitFor();
  });

playgroundTest('the content policy is on in the page and in the picture', {}, async page => {
  for (const frame of page.frames())
    assert.match(await frame.locator('meta[http-equiv]').getAttribute('content'), /^default-src 'none';(?!.*unsafe-inline)/);
  assert.equal(await page.locator('iframe').getAttribute('sandbox'), 'allow-scripts allow-downloads');
});

playgroundTest('the keyboard alone adds a fault, undoes it and sweeps', {}, async page => {
  const tabTo = async (target, key = 'Tab') => {
    for (let i = 0; i < 80 && !await target.evaluate(one => document.hasFocus() && document.activeElement === one); i++) await page.keyboard.press(key);
    await page.keyboard.press('Enter');
  };
  await tabTo(picture(page).locator('#nodes button').nth(1));
  await picture(page).locator('#whatif:focus').waitFor();
  await page.keyboard.press('Escape');
  await picture(page).locator('#nodes button:focus').press('Enter');
  await tabTo(picture(page).locator('#offers').getByText('crash', {exact: true}));
  await picture(page).locator('#picture:focus').waitFor();
  assert.match(await text(picture(page), '#faults'), /crash n2/);
  await page.keyboard.press('Control+z');
  await picture(page).locator('#faults').filter({hasNotText: 'crash n2'}).waitFor();
  await tabTo(page.locator('#show-sweep'), 'Shift+Tab');
  await waitForResult(page, 'sweep');
});
