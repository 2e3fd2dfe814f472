/* Tests the playground's tabs Explain, Sweep and Details, and that no text sends a browser's user to a terminal. */
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {readFileSync} from 'node:fs';
import {test} from 'node:test';
import {runCommand} from '../../sim/show/pages/playground/command.js';
import {withValues} from '../../sim/show/pages/playground/edits.js';
import {RAFTSIM, text, top} from './pictures.js';
import {downloadScenario, linkTo, native, picture, playgroundTest, splitVoteWith, typeOver, waitForResult} from './playground.js';

const TABS = {explain: 'explain', sweep: 'sweep', details: 'run'}; // the command behind each tab
const FLAG_OR_COMMAND = /(?<![\w-])(--[a-z]|-v\b)|raftsim (run|explain|sweep|plot|list|tune|compare|diagnose|new|test)\b/;
const shipped = name => readFileSync(new URL(`scenarios/${name}.json`, top), 'utf8');
const CLOUDFLARE = shipped('cloudflare-2020');

/* This scenario gets the warnings that name a flag in a terminal. */
const WARNED = JSON.stringify({duration: '20s', cluster: {nodes: 3, raft: {preset: 'etcd-3.6'}}, measured: {leader_changes: 5},
  timeline: [{at: '5s', do: 'cut', from: 'leader', to: 'all', both: false, for: '8s'},
    ...Array.from({length: 45}, (_, index) => ({at: `${15000 + index}ms`, do: 'heal'}))]});

async function openTab(page, tab) {
  await page.locator(`#show-${tab}`).click();
  await waitForResult(page, tab);
}

playgroundTest('each tab begins with the native verdict, keeps the warnings and names no flag', {fragment: linkTo(WARNED)}, async page => {
  for (const [tab, command] of Object.entries(TABS)) {
    await openTab(page, tab);
    const shown = await text(page, `#${tab}`), {judgement, notes} = native(WARNED, command);
    assert.ok(shown.startsWith(`${judgement.word} ${judgement.reason}`), shown);
    for (const warning of ['measured.over', ...notes.map(note => note.text)])
      assert.ok(shown.includes(warning), `${tab}: ${warning}`);
    assert.doesNotMatch(shown, FLAG_OR_COMMAND);
  }
});

playgroundTest('Apply gives the run of the native flags, and is undone in one step', {fragment: linkTo(CLOUDFLARE)}, async page => {
  await openTab(page, 'explain');
  assert.match(await text(page, '#explain'), /RERUNS[^]*As written\s*\d[^]*Turn pre-vote on/);
  await page.locator('tr', {hasText: 'Turn pre-vote on'}).locator('.apply').first().click();
  await waitForResult(page);
  await openTab(page, 'details');
  const hash = await text(page, '#trace-hash');
  assert.equal(hash, native(CLOUDFLARE, 'run', '--set', 'cluster.raft.pre_vote=true').trace_hash);
  assert.equal(hash, native(await downloadScenario(page), 'run').trace_hash);
  await page.locator('#undo').click();
  assert.equal(await downloadScenario(page), CLOUDFLARE);
});

playgroundTest("Apply removes an example's checks of the old behaviour, and keeps the user's own",
  {fragment: linkTo(CLOUDFLARE.replace('"safety": "holds"', '"terms.begun": "<= 99"'))}, async page => {
    await openTab(page, 'explain');
    await page.locator('tr', {hasText: 'Turn pre-vote on'}).locator('.apply').first().click();
    await waitForResult(page);
    assert.equal(await text(picture(page), '#verdict'), 'PASS');
    assert.match(await text(page, '#message'), /checks no longer apply/);
    const {description, expect, sweep} = JSON.parse(await downloadScenario(page));
    assert.deepEqual([description, expect, sweep.expect], [undefined, {'terms.begun': '<= 99'}, undefined]);
  });

playgroundTest("a click after \"Show seed\" removes an example's checks too", {}, async page => {
  await openTab(page, 'sweep');
  await page.locator('#worst button').first().click();
  await waitForResult(page);
  await picture(page).locator('#write').click();
  await picture(page).locator('#done').getByText('checks no longer apply').waitFor();
  assert.equal(JSON.parse(await downloadScenario(page)).expect, undefined);
});

playgroundTest('"Stopped." goes away when the sweep runs again', {fragment: linkTo(splitVoteWith({sweep: {seeds: '1..1000000'}}))}, async page => {
  await page.locator('#show-sweep').click();
  await page.locator('#stop').click();
  await page.locator('#message').getByText('Stopped.').waitFor();
  await page.locator('#again').click();
  await page.locator('#running').waitFor();
  assert.equal(await text(page, '#message'), '');
});

/* These fixes add a list, append to a list, shorten a list and delete a key. */
for (const name of ['incidents/i7-all-initialise', 'kraft-cannot-dial', 'new-address', 'reported/remote-waits-1000-ticks'])
  test(`the edits of each fix for ${name} give the hash of its flags`, () => {
    const scenario = shipped(name), explanation = native(scenario, 'explain', '-v', '--runs', '2');
    const fixes = explanation.page.flatMap(({items}) => items).flatMap(({rows = []}) => rows.flat()).filter(({edits}) => edits);
    assert.ok(fixes.length);
    for (const fix of fixes) {
      const hashes = explanation.reruns.rows.filter(row => row.text === fix.text)
        .map(({set}) => native(scenario, 'run', ...set.flatMap(one => ['--set', one])).trace_hash);
      assert.ok(hashes.includes(native(withValues(scenario, fix.edits), 'run').trace_hash), fix.text);
    }
  });

playgroundTest('a sweep is drawn over the previous one, and opens its worst seed', {}, async page => {
  const legend = () => page.locator('.u-legend .u-label').allTextContents();
  const checkSlowerAtP90 = async () => {
    const {width, height} = await page.locator('.u-over').boundingBox();
    await page.locator('.u-over').hover({position: {x: width * .9, y: height / 2}});
    await page.locator('.u-legend .u-value').first().getByText('90').waitFor();
    const [percentile, now, before] = (await page.locator('.u-legend .u-value').allTextContents()).map(parseFloat);
    assert.ok(percentile === 90 && now > before, `${percentile}: ${now}, ${before}`);
  };
  await openTab(page, 'sweep');
  assert.deepEqual(await legend(), ['percentile', 'this sweep']);
  await typeOver(page, '"300ms"', '');
  await page.keyboard.insertText('"500ms"');
  await waitForResult(page, 'sweep');
  assert.deepEqual(await legend(), ['percentile', 'this sweep', 'previous sweep']);
  await checkSlowerAtP90();
  await page.locator('#worst > div', {hasText: 'longest outage'}).locator('button').click();
  await waitForResult(page);
  const scenario = await downloadScenario(page), longest = command => native(scenario, command).results.failover.causes[0].longest_ms;
  assert.equal(longest('run'), longest('sweep'));
  await openTab(page, 'sweep');
  await checkSlowerAtP90();
  await typeOver(page, '<= 1s', '<= 100ms');
  await waitForResult(page, 'sweep');
  assert.match(await text(page, '#sweep'), /^FAIL .*failed in all/);
  const seeds = await page.locator('#worst button').allTextContents();
  assert.deepEqual(seeds, [...new Set(seeds)]);
});

const MARKUP = '</script><img src=x onerror=alert(1)>';

playgroundTest('markup stays text in every tab', {fragment: linkTo(splitVoteWith({name: MARKUP, description: MARKUP}))}, async page => {
  for (const tab of Object.keys(TABS)) {
    await openTab(page, tab);
    const shown = await text(page, `#${tab}`);
    assert.ok(shown.includes(MARKUP), tab);
    assert.doesNotMatch(shown, FLAG_OR_COMMAND);
  }
  assert.match(await page.locator('#explain').textContent(), /split/);
  assert.match(await text(page, '#details'), /crash n1 \(the leader\)[^]*PASS\s*split_votes/);
});

playgroundTest('no tab is wider than a phone or a laptop', {}, async page => {
  for (const tab of Object.keys(TABS)) {
    await openTab(page, tab);
    for (const width of [390, 1366]) {
      await page.setViewportSize({width, height: 768});
      await page.evaluate(() => new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve))));
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${tab} at ${width}`);
    }
  }
});

test("errors, the event limit and the editor's help name no flag or command", () => {
  const module = new WebAssembly.Module(readFileSync(new URL('build/wasm/raftsim.wasm', top)));
  const run = keys => runCommand(module, {words: ['run', '--format', 'json'], scenario: splitVoteWith(keys)});
  const cluster = keys => ({cluster: {nodes: 5, ...keys}}), action = keys => ({timeline: [{at: '1s', do: 'crash', node: 'n1', ...keys}]});
  const elector = rules => ({topics: [{name: 't'}], elector: {rules}});
  for (const mistake of [action({do: 'xyzzy'}), action({node: 'xyzzy'}), action({when: {record: 'xyzzy'}}), {matrix: 1},
    cluster({raft: {preset: 'xyzzy'}}), cluster({raft: {xyzzy: 1}}), cluster({raft: {'broker.session.timeout.ms': 1}}),
    cluster({backend: 'xyzzy'}), cluster({backend: './mine.so'}), elector('xyzzy'), elector('./mine'),
    {expect: {xyzzy: '< 1'}}, {expect: {'failover[xyzzy].total_ms.max': '< 1s'}}]) {
    const {status, err} = run(mistake);
    assert.equal(status, 2);
    assert.doesNotMatch(err, FLAG_OR_COMMAND);
  }
  assert.match(JSON.parse(run({max_events: 50}).out).judgement.reason, /raise "max_events"/);
  assert.doesNotMatch(spawnSync(RAFTSIM, ['schema'], {encoding: 'utf8', maxBuffer: 1 << 26}).stdout, FLAG_OR_COMMAND);
});
