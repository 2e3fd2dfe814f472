/* Tests the playground's first screen, and what each click on the cluster does. */
import assert from 'node:assert/strict';
import {text} from './pictures.js';
import {WELCOME} from '../../sim/show/pages/playground/welcome.js';
import {SPLIT_VOTE, choose, downloadScenario, goToTime, linkTo, native, picture, playgroundTest, splitVoteWith, typeOver,
  waitForResult} from './playground.js';

const HEALTHY = {fragment: linkTo(WELCOME)};
const scenarioOf = async page => JSON.parse(await downloadScenario(page));
const results = page => picture(page).locator('#results strong').allInnerTexts();

/* Returns each node's log, such as "1 1 (2)". An entry in brackets is not committed. */
const logs = page => picture(page).locator('#logs div + div').evaluateAll(rows => rows.map(row =>
  [...row.querySelectorAll('i:not(:empty)')].map(({textContent: term, classList}) => classList.contains('committed') ? term : `(${term})`).join(' ')));

/* Clicks a button such as "Crash the leader", and returns the answer beside it. */
async function press(page, button) {
  const answer = picture(page).locator('#done');
  await answer.evaluate(line => line.replaceChildren());
  await picture(page).locator(button).click();
  await answer.filter({hasText: /./}).waitFor();
  return answer.innerText();
}

async function pickLink(page, from, to) {
  await picture(page).locator('#ring .node').nth(from - 1).click();
  await picture(page).locator('#target').selectOption(String(to));
}

for (const viewport of [{width: 1366, height: 768}, {width: 390, height: 664}])
  playgroundTest(`at ${viewport.width} pixels, the first screen has a running cluster, its results and few controls`,
    {plain: true, viewport, reducedMotion: 'no-preference'}, async page => {
      const frame = picture(page);
      await frame.locator('#ring .messages circle').first().waitFor();
      assert.deepEqual([await text(frame, '#verdict'), await text(frame, '#play'), ...(await results(page)).slice(1)], ['PASS', 'Pause', '1 term', 'none']);
      for (const part of ['#results', '#crash-leader', '#play', '#ring', ...viewport.width > 1000 ? ['#picture', '#logs'] : []]) {
        const {y, height} = await frame.locator(part).boundingBox();
        assert.ok(y + height <= viewport.height, part);
      }
      const controls = ':is(button:not(.link), select, input, .cm-content):visible';
      assert.ok(await page.locator(controls).count() + await frame.locator(controls).count() < 10);
      assert.equal(await page.locator('#shipped option:enabled').first().getAttribute('value'), 'split-vote');
      for (const button of ['#edit', '#more']) await page.locator(button).click();
      await frame.locator('#find').waitFor();
      for (const one of page.frames()) assert.ok(await one.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    });

playgroundTest('the crash of the leader survives edits of the size and the preset, in the same frame', HEALTHY, async page => {
  await picture(page).locator('html').evaluate(() => { globalThis.wasLoadedBefore = true; });
  await goToTime(page, '1s');
  await press(page, '#crash-leader');
  for (const [old, words] of [['"nodes": 5', '"nodes": 7'], ['"nodes": 7', '"nodes": 3'], ['paper', 'etcd']]) {
    await typeOver(page, old, words);
    await waitForResult(page);
    assert.match(await text(picture(page), '#judgement'), /^PASS the longest failover took/);
  }
  assert.equal(await picture(page).locator('#ring .node').count(), 3);
  assert.ok(await picture(page).locator('html').evaluate(() => globalThis.wasLoadedBefore));
});

playgroundTest('a failed check is named beside the verdict', {fragment: linkTo(SPLIT_VOTE.replace('"nodes": 5', '"nodes": 7'))}, async page =>
  assert.match(await text(picture(page), '#judgement'), /^FAIL.*split_votes/));

for (const keys of [{}, {until: 'failover'}, {duration: undefined, until: {record: 'crashed'}, expect: undefined}])
  playgroundTest(`a click after the end extends a run with ${JSON.stringify(keys)}`, {fragment: linkTo(splitVoteWith(keys))}, async page => {
    await goToTime(page, '1h');
    await picture(page).locator('#ring .node').nth(2).click();
    await picture(page).locator('#lasts').fill('5s');
    await choose(page, 'crash');
    assert.match(await text(picture(page), '#faults'), /crash n3/);
    await goToTime(page, '1h');
    assert.deepEqual([await picture(page).locator('#ring .down').count(), await picture(page).locator('#ring .leader').count()], [0, 1]);
  });

playgroundTest('a double click crashes one leader', HEALTHY, async page => {
  await picture(page).locator('#crash-leader').dblclick();
  await picture(page).locator('#done').getByText('Added').waitFor();
  await press(page, '#write');
  assert.deepEqual(JSON.parse(await downloadScenario(page)).timeline.map(entry => entry.do), ['crash', 'propose']);
});

playgroundTest('without a quorum the button says why it cannot crash a leader, until a node is started', HEALTHY, async page => {
  for (let i = 0; i < 3; i++) assert.match(await press(page, '#crash-leader'), /^Added .*crash n\d/);
  assert.match(await press(page, '#crash-leader'), /^No leader is elected/);
  assert.notEqual(await text(picture(page), '#verdict'), 'PASS');
  assert.match(String(await results(page)), /^never,.*,at least/);
  await picture(page).locator('#ring .down').first().click();
  await choose(page, 'start');
  assert.equal(await picture(page).locator('#ring .down').count(), 2);
  assert.match(await press(page, '#write'), /^Added/);
});

playgroundTest('quick clicks each send a write, which every log commits', HEALTHY, async page => {
  await goToTime(page, '1s');
  await picture(page).locator('#write').evaluate(button => [1, 2, 3].forEach(() => button.click()));
  await picture(page).locator('#logs i:nth-of-type(4)').getByText('1', {exact: true}).waitFor();
  assert.deepEqual((await logs(page)).sort(), ['1', '1', '1', '1', '1 (1) (1) (1)']);
  assert.match(await text(picture(page), '#done'), /commits it as entry 4 after [\d.]+ ms/);
  await goToTime(page, '2s');
  assert.deepEqual(await logs(page), Array(5).fill('1 1 1 1'));
});

playgroundTest("an isolated leader's write is replaced when it is reconnected", HEALTHY, async page => {
  await goToTime(page, '1s');
  const leader = picture(page).locator('#ring .leader').filter({has: picture(page).getByText('1', {exact: true})});
  for (const label of ['isolate', 'write', 'write']) {
    await leader.click();
    await choose(page, label);
  }
  assert.match(await text(picture(page), '#done'), /does not commit it/);
  await goToTime(page, '2s');
  const [stale, ...others] = (await logs(page)).sort();
  assert.equal(stale, '1 (1) (1)');
  await leader.click();
  await choose(page, 'reconnect');
  await goToTime(page, '3s');
  assert.match(others[0], /^1 [2-9]$/);
  assert.deepEqual(await logs(page), Array(5).fill(others[0]));
});

playgroundTest('a second cut of a link is refused in the panel, and a repair restores only that link', HEALTHY, async page => {
  for (const [from, to] of [[1, 2], [1, 4]]) {
    await pickLink(page, from, to);
    await choose(page, 'cut');
  }
  await pickLink(page, 1, 2);
  await picture(page).locator('#offers').getByText('cut', {exact: true}).click();
  await picture(page).locator('#answer').getByText('would change nothing, because its links were already cut').waitFor();
  assert.equal((await scenarioOf(page)).timeline.length, 2);
  await choose(page, 'repair');
  assert.equal(await text(picture(page), '#cut'), 'n1 \u2194 n4');
});

playgroundTest('a link with loss is offered a repair, from either end', HEALTHY, async page => {
  for (const [from, to, label] of [[1, 2, 'loss'], [2, 1, 'repair']]) {
    await pickLink(page, from, to);
    await choose(page, label);
  }
  assert.equal(await picture(page).locator('#faults').textContent(), '');
});

playgroundTest('a crash of the first leader and its start sweep to PASS, although other seeds elect later', HEALTHY, async page => {
  for (const button of ['#crash-leader', '#start']) await press(page, button);
  assert.equal(native(await downloadScenario(page), 'sweep', '--seeds', '1..50').judgement.word, 'PASS');
});

playgroundTest('a fault that waits for traffic is kept, and says so', HEALTHY, async page => {
  await goToTime(page, '1s');
  await picture(page).locator('#ring .follower').first().click();
  await choose(page, 'disk-full');
  assert.match(await text(picture(page), '#done'), /no effect yet/);
  await press(page, '#write');
  await goToTime(page, '2s');
  assert.equal(await picture(page).locator('#ring .down').count(), 1);
});

playgroundTest('a click on a message drops that message and no other', HEALTHY, async page => {
  const count = words => goToTime(page, words).then(() => text(picture(page), '#found'));
  await goToTime(page, '0.169s');
  await picture(page).locator('#ring .messages .ask').last().click();
  const [, from, to] = /^(n\d)\b.*(n\d)/.exec(await text(picture(page), '#asked')), route = `from ${from} to ${to}`;
  assert.match(await text(picture(page), '#about'), new RegExp(`${to} votes for ${from}`));
  await choose(page, 'drop it');
  assert.deepEqual([await count('lost'), await count(`vote request ${route} lost`)], ['1 of 1', '1 of 1']);
});

playgroundTest('a click on the picture of a broken edit is refused where it was made', HEALTHY, async page => {
  await typeOver(page, 'paper', 'papr');
  await page.locator('#errors li').waitFor();
  assert.match(await press(page, '#crash-leader'), /earlier edit/);
});

playgroundTest('Kafka has epochs, and the next example has terms again', {}, async page => {
  for (const [example, word] of [['kraft-broker-crash', 'epoch'], ['welcome', 'term']]) {
    await page.locator('#shipped').selectOption(example);
    await waitForResult(page);
    assert.match(await text(picture(page), '#log-section .hint'), new RegExp(word));
  }
});

playgroundTest('"Start" brings back the crashed leader, whichever node that is on another seed', HEALTHY, async page => {
  await goToTime(page, '1s');
  for (const button of ['#crash-leader', '#write']) await press(page, button);
  await goToTime(page, '2s');
  assert.match(await press(page, '#start'), /start n3, which catches up to entry 3 after/);
  await typeOver(page, '"seed": 1', '"seed": 2');
  await waitForResult(page);
  assert.doesNotMatch(await text(picture(page), '#outages'), /n3 crashed/);
  assert.equal(await picture(page).locator('#ring .down').count(), 0);
});

playgroundTest('a click lands at the cursor although the scenario scales its times',
  {fragment: linkTo(WELCOME.replace('"seed"', '"written_for_timeout": "600ms", "seed"'))}, async page => {
    await goToTime(page, '2s');
    await press(page, '#crash-leader');
    assert.match(await text(picture(page), '#outages'), /^2\.000 s\t.*crashed/m);
  });

playgroundTest('a click during a rerun waits for it', {fragment: linkTo(WELCOME.replace('10s', '500s'))}, async page => {
  await press(page, '#write');
  await page.locator('#undo').click();
  assert.match(await press(page, '#crash-leader'), /^Added/);
  assert.deepEqual((await scenarioOf(page)).timeline.map(entry => entry.do), ['crash']);
});

playgroundTest("a click removes an example's checks, and says so", {}, async page => {
  assert.match(await press(page, '#crash-leader'), /checks no longer apply/);
  assert.equal((await scenarioOf(page)).expect, undefined);
});

playgroundTest('a node is offered the repair that ends its fault', {fragment: linkTo(WELCOME.replace('paper', 'etcd'))}, async page => {
  for (const [fault, repair] of [['pause', 'resume'], ['disk-stall', 'heal'], ['destroy', 'heal']])
    for (const label of [fault, repair]) {
      await picture(page).locator('#ring .node').first().click();
      assert.deepEqual(await picture(page).locator('#offers .repair').allInnerTexts(), label === repair ? [repair] : []);
      await choose(page, label);
    }
});

playgroundTest('a broker that is starting is not offered again, and nothing claims that it has caught up', {}, async page => {
  await page.locator('#shipped').selectOption('kraft-broker-crash');
  await waitForResult(page);
  assert.match(await press(page, '#start'), /start n2\./);
  assert.ok(await picture(page).locator('#start').isHidden());
});

playgroundTest("a write's messages are events to step through, although heartbeats are hidden", {}, async page => {
  await goToTime(page, '1s');
  await press(page, '#write');
  await picture(page).locator('#forth').click();
  assert.match(await text(picture(page), '#now'), /receives .* from n1/);
  assert.ok(parseFloat(await text(picture(page), '#clock')) < 1.05);
});
