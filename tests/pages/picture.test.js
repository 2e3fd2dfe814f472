/* Tests the timeline that `raftsim plot` draws, in a browser. tests/pages/run runs this file. */
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {test} from 'node:test';
import {pathToFileURL} from 'node:url';
import {needsChromium} from './browser.js';
import {RAFTSIM, plot, drawnTexts, folder, open, findLabels, text} from './pictures.js';

async function clickLabel(page, words) {
  const [{x, y}] = await findLabels(page, words), box = await page.locator('#picture').boundingBox();
  await page.mouse.click(box.x + x, box.y + y - 4); // A locator's click may scroll the page.
}

test('the picture opens on the longest outage, and says why two candidates tie', async () => {
  const page = await open(plot('scenarios/split-vote.json'));
  assert.equal(await text(page, '#which'), 'outage 1 of 1');
  assert.equal((await drawnTexts(page))
    .filter(({words}) => /(gets 2, needs 3|2 of 5).*\(split vote\)$/.test(words)).length, 2);
  for (const candidate of ['n2', 'n3'])
    assert.ok((await drawnTexts(page)).some(({words}) => words === `votes for ${candidate}` || words === `\u2713 ${candidate}`));
  assert.deepEqual(page.wrong, []);
});

test('a click tells what led to a message, and the address leads there again', async () => {
  const url = plot('scenarios/cloudflare-2020.json'), page = await open(url);
  await clickLabel(page, 'no: your log lacks entries');
  assert.match(await text(page, '#why'), /refuses to vote for/);
  const why = await text(page, '#why'), again = await open(url + await page.evaluate(() => location.hash));
  assert.equal(await text(again, '#why'), why);
  assert.deepEqual([...page.wrong, ...again.wrong], []);
});

test('the reply that deposes a leader says so, with its term', async () => {
  const file = join(folder, 'follower-returns.json');
  writeFileSync(file, JSON.stringify({duration: '35s', cluster: {nodes: 3, raft: {preset: 'etcd', pre_vote: false}},
    timeline: [{at: '10s', do: 'isolate', node: 'follower', for: '20s'}], objectives: {leader_changes: '== 0'}}));
  const page = await open(plot(file)), words = (await drawnTexts(page)).map(item => item.words);
  assert.equal(words.filter(item => /^step down: (I am in )?term \d\d$/.test(item)).length, 1, words);
  assert.deepEqual(page.wrong, []);
});

test('with partitions it opens on the worst outage of one', async () => {
  const page = await open(plot('scenarios/kraft-broker-crash.json')), words = (await drawnTexts(page)).map(item => item.words);
  assert.ok(words.some(item => /orders\/1, orders\/4: for each, its leader's broker crashed/.test(item)), words);
  assert.equal(await text(page, '#which'), 'partition outage 1 of 1');
  assert.equal(words.filter(item => /^no leader for (7\.9|8\.05) s/.test(item)).length, 2);
  assert.ok(words.includes('no heartbeat reaches the controller for 9.75 s'), words);
  assert.match(await text(page, '#story'), /27\.969 s\s+n2.s session expired[^]*n1 was elected/);
  assert.deepEqual(page.wrong, []);
});

test('no arrow runs through a label where votes split', async () => {
  for (const [nodes, seed, width] of [[5, 1, 1300], [5, 1, 390], [5, 2, 1100], [9, 3, 1300], [9, 4, 390]]) {
    const url = plot('scenarios/split-vote.json', '--seed', seed, '--set', `cluster.nodes=${nodes}`);
    const page = await open(url, {viewport: {width, height: 900}}), labels = await drawnTexts(page);
    const arrows = await page.evaluate(() => globalThis.arrows), edge = Math.max(...labels.filter(({x}) => x === 2).map(label => label.left + label.width));
    assert.ok(arrows.length > 10 && labels.length > 20);
    for (const [x1, y1, x2, y2] of arrows)
      for (let part = 0; part <= 1; part += .004) {
        const x = x1 + (x2 - x1) * part, y = y1 + (y2 - y1) * part;
        const hit = labels.find(label => x > Math.max(edge, label.left) && x < label.left + label.width && y > label.y - 9 && y < label.y + 2);
        assert.equal(hit?.words, undefined, `${nodes} nodes, seed ${seed}, ${width} px`);
      }
    await page.close();
  }
});

test('a Kafka run opens on the stall of its producers, with the partitions in view', async () => {
  const file = join(folder, 'zone.json');
  writeFileSync(file, execFileSync(RAFTSIM, ['new', '--preset', 'kraft', '--brokers', '6', '--zones', '3']));
  const page = await open(plot(file, '--set', 'duration=60s', '--set', 'timeline=[{"at": "12s", "do": "crash", "node": "zone:a", "power": true}]'));
  const words = await drawnTexts(page), {y} = await page.locator('#picture').boundingBox();
  assert.match(await text(page, '#which'), /^producers' stall 1 of/);
  assert.ok(words.some(item => /^writes stalled (on .* )?for (up to )?30(\.\d)? s/.test(item.words)));
  const rows = words.filter(item => item.x === 2 && /\/\d+$/.test(item.words));
  assert.ok(rows.length >= 3 && rows.every(row => y + row.y < 700));
});

const laptops = [{width: 1366, height: 768}, {width: 1200, height: 800}];

test("on a laptop the first screen has Kafka's controllers and their election", async () => {
  const url = plot('scenarios/kraft-zone-lost.json', '--set', 'topics[0].partitions=8', '--set', 'expect={}');
  for (const viewport of laptops) {
    const page = await open(url, {viewport}), {y} = await page.locator('#picture').boundingBox();
    await page.evaluate(() => { location.hash = 'outage=0'; });
    await page.locator('#which', {hasText: 'start-up'}).waitFor();
    const words = await drawnTexts(page), names = words.filter(item => item.x === 2 && /^[bc]\d$/.test(item.words));
    assert.deepEqual(names.sort((a, b) => a.y - b.y).slice(0, 4).map(item => item.words), ['c1', 'c2', 'c3', 'b1']);
    const votes = words.filter(item => /^(votes for|\u2713) c/.test(item.words));
    assert.ok(votes.length > 0);
    for (const item of [...names.slice(0, 3), ...votes]) assert.ok(y + item.y + 10 <= viewport.height, item.words);
  }
});

test('on a laptop "Why?" and its answer are in the first screen', async () => {
  for (const viewport of laptops) {
    const page = await open(plot('scenarios/split-vote.json'), {viewport});
    const isInFirstScreen = selector => page.locator(selector).evaluate(item => {
      const {left, bottom} = item.getBoundingClientRect();
      return scrollY === 0 && item.contains(document.elementFromPoint(left + 5, bottom - 3));
    });
    assert.ok(await isInFirstScreen('#why h2') && await isInFirstScreen('#why p'));
    await clickLabel(page, 'no: I voted already');
    assert.ok(await isInFirstScreen('#why h2') && await isInFirstScreen('#why .chosen'));
  }
});

test('a run that broke a rule opens there, with the records that contradict it', async () => {
  const page = await open(plot('scenarios/incidents/acks-1.json'));
  assert.ok((await findLabels(page, 'broken: read-never-lost')).length);
  assert.match(await text(page, '#why'), /These contradict each other:[^]*n1 takes over orders\/0/);
  assert.deepEqual(page.wrong, []);
});

test('keys move, zoom and step through outages', async () => {
  const page = await open(plot('scenarios/split-vote.json')), start = await drawnTexts(page);
  const keyChangesPicture = async key => {
    const was = JSON.stringify(await drawnTexts(page));
    await page.keyboard.press(key);
    return was !== JSON.stringify(await drawnTexts(page));
  };
  for (const key of ['ArrowRight', '+', '-', '0']) assert.ok(await keyChangesPicture(key), key);
  await page.keyboard.press('p');
  assert.equal(await text(page, '#which'), 'start-up');
  await page.keyboard.press('n');
  assert.deepEqual(await drawnTexts(page), start);
  assert.deepEqual(page.wrong, []);
});

test('a search finds words and times', async () => {
  const page = await open(plot('scenarios/split-vote.json'));
  await page.keyboard.press('/');
  await page.keyboard.type('n3 refuses term 2');
  await page.keyboard.press('Enter');
  assert.match(await text(page, '#why .chosen'), /^\S+ s n3 refuses to vote for \S+ in term 2/);
  await page.locator('#find').fill('3.5s');
  await page.keyboard.press('Enter');
  await page.waitForURL(/#at=3\.5s$/, {timeout: 10000});
  await page.locator('#find').fill('nobody says this');
  await page.keyboard.press('Enter');
  assert.equal(await text(page, '#found'), 'not found');
});

test('the table leads to an outage, whose timeline replaces that of the verdict', async () => {
  const page = await open(plot('scenarios/split-vote.json')), ofVerdict = await text(page, '#story');
  await page.locator('#outages button').first().click();
  assert.equal(await text(page, '#told'), 'What happened: start-up');
  await page.locator('#outages button').last().click();
  assert.equal(await text(page, '#story'), ofVerdict);
  assert.ok(!await page.locator('#campaigns').isVisible());
});

test('phones, dark rooms and paper are served', needsChromium('dark mode or print mode'), async () => {
  const url = plot('scenarios/split-vote.json');
  const page = await open(url, {viewport: {width: 400, height: 800}, colorScheme: 'dark'});
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).backgroundColor), 'rgb(21, 24, 28)');
  await page.emulateMedia({media: 'print', colorScheme: 'light'});
  assert.ok(!await page.locator('.tools').isVisible());
  assert.deepEqual(page.wrong, []);
});

test('logs of a real cluster are drawn with the time of day, and lead to their lines', async () => {
  const path = join(folder, 'night.html'), log = `etcd1  | 2026-03-04 02:10:00.512 I | raft: 1a became leader at term 7
etcd2  | 2026-03-04 02:10:00.514 I | raft: raft.node: 2b elected leader 1a at term 7
etcd2  | 2026-03-04 02:13:26.710 I | raft: 2b became candidate at term 8
etcd2  | 2026-03-04 02:13:26.711 I | raft: 2b [logterm: 7, index: 9] sent MsgVote request to 3c at term 8
<img/src=x> | 2026-03-04 02:13:26.714 I | raft: 3c [logterm: 7, index: 9, vote: 0] cast MsgVote for 2b [logterm: 7, index: 9] at term 8
etcd2  | 2026-03-04 02:13:26.716 I | raft: 2b received MsgVoteResp from 3c at term 8
etcd2  | 2026-03-04 02:13:26.716 I | raft: 2b became leader at term 8
`;
  try {
    execFileSync(RAFTSIM, ['diagnose', '-', '--page', path], {input: log});
  } catch ({status}) {
    assert.equal(status, 6); // The verdict is undecided, because the leader's own log ends earlier.
  }
  const page = await open(pathToFileURL(path).href), words = (await drawnTexts(page)).map(item => item.words);
  assert.ok(words.some(item => /^02:13:2\d(\.\d+)?$/.test(item)), words);
  await clickLabel(page, 'yes');
  assert.match(await text(page, '#why'), /02:13:26\.714 .*cast MsgVote for 2b .*standard input:5/);
  assert.equal(await page.locator('img').count(), 0);
  assert.deepEqual(page.wrong, []);
});

test('names and descriptions are text, whatever they hold', async () => {
  const bad = '</script></title><script>alert(1)</script><img src=x onerror=alert(2)><b>';
  writeFileSync(join(folder, 'hostile.json'), JSON.stringify({name: bad, description: bad,
    cluster: {nodes: ['n1', 'n2', 'n3']}, duration: '2s', expect: {}}));
  const page = await open(plot(join(folder, 'hostile.json')));
  assert.equal(await text(page, 'h1'), bad);
  assert.equal(await page.locator('img, b:not(.told b, .key b, #results b, #head li > b, #asked)').count(), 0);
  assert.deepEqual(page.wrong, []);
});

test('the visible picture is saved as an SVG with the same words, and as a PNG of twice its size', async () => {
  const page = await open(plot('split-vote')), words = (await drawnTexts(page)).map(item => item.words);
  const {width, height} = await page.locator('#picture').boundingBox();
  const save = async button => readFileSync(await (await Promise.all([page.waitForEvent('download'), page.click(button)]))[0].path());
  const svg = await save('#svg'), png = await save('#png');
  const saved = await page.evaluate(xml => [...new DOMParser().parseFromString(xml, 'image/svg+xml').querySelectorAll('text:not([stroke])')]
    .map(item => item.textContent), String(svg));
  assert.ok(words.some(one => one.includes('split vote')));
  assert.deepEqual(saved, words);
  assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [2 * width, 2 * height]);
  assert.deepEqual(page.wrong, []);
});

test('a pass opens on what its first line quotes, and draws the limit', async () => {
  for (const [limit, which, ...flags] of [
    [/^limit: .* by default/, /^outage 1 of 1$/, 'leader-crash', '--set', 'expect={}'],
    [/^limit: 1 s/, /^outage 1 of 1$/, 'split-vote'],
    [/^limit: 20 s \(failover_ms\)/, /^partition outage/, 'kraft-broker-crash', '--set', 'objectives={"failover_ms": "<= 20s"}'],
  ]) {
    const page = await open(plot(...flags));
    assert.equal(await text(page, '#verdict'), 'PASS');
    assert.match(await text(page, '#which'), which);
    assert.ok((await drawnTexts(page)).some(({words}) => limit.test(words)));
  }
});

test('the first screen shows the whole period that decided the verdict', async () => {
  for (const [label, ...flags] of [
    [/group billing received nothing/, 'kraft-offsets-one-replica'],
    [/\d+ acknowledged records lost/, 'unclean-election', '--set', 'objectives={"data.lost": "<= 0"}'],
    [/\d+ terms began/, 'flapping-follower', '--set', 'objectives={"terms.begun": "<= 3"}'],
  ]) {
    const page = await open(plot(...flags), {viewport: {width: 1280, height: 800}});
    const focus = (await drawnTexts(page)).find(({words}) => /^[\d.]+ s( to [\d.]+ s)?: /.test(words));
    const {y, width} = await page.locator('#picture').boundingBox(), edges = await page.evaluate(() => globalThis.verticals);
    assert.match(focus.words, label);
    assert.ok(y + focus.y < 700);
    assert.equal(edges.filter(([x, top]) => top > focus.y && x > 60 && x < width).length, 2);
    assert.deepEqual(page.wrong, []);
  }
});
