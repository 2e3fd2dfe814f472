/* Tests playback on the page that `raftsim plot` writes: moving the time cursor, the cluster state shown for that time,
 * and adding faults in the "What if?" panel. tests/pages/run runs this file. */
import assert from 'node:assert/strict';
import {execFileSync, spawnSync} from 'node:child_process';
import {mkdirSync, readFileSync, readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {test} from 'node:test';
import {fileURLToPath, pathToFileURL} from 'node:url';
import {RAFTSIM, plot, folder, open, seededRandom, text, top} from './pictures.js';
import {fewOrAll} from './thorough.js';

const cursorTime = page => page.evaluate(() => location.hash.replace('#at=', ''));
const seconds = words => parseFloat(words) * {s: 1, ms: 1e-3, us: 1e-6, '\u00b5s': 1e-6, ns: 1e-9}[words.split(' ')[1]];

const readClusterPanel = page => page.evaluate(() => ({
  rows: [...document.querySelectorAll('#nodes tr')].map(row => [...row.cells].map(cell => cell.textContent)),
  ...Object.fromEntries(['flying', 'troubled', 'cut'].map(id => [id, document.getElementById(id).textContent])),
}));

/* Builds a node's expected table row from the text of `explain --at`. The timer is in seconds. */
function expectedRow(name, words, broker) {
  const part = pattern => pattern.exec(words)?.[1], role = part(/^\S+ is (?:a|the) (\w+) in (?:term|epoch)/);
  if (!role) return [name, part(/^\S+ has (?:been )?(not started|down)/) ?? `blocked ${part(/It was (?:a|the) (\w+)/)}`];
  const lead = part(/and follows ([^,.]+)/), vote = part(/voted for ([^.]+)/)?.replace('itself', name), timer = part(/expires in (\S+ \w+), at /);
  const member = /not a member/.test(words) ? ' (not a member)' : /a learner/.test(words) ? ' (learner)' : '';
  const roleText = lead && member === ' (learner)' ? `learner of ${lead}` : (lead ? `follows ${lead}` : role) + member;
  return [name, roleText, part(/in (?:term|epoch) (\d+)/), role === 'follower' ? vote ?? '' : null,
    timer ? seconds(timer) : '', /log is empty/.test(words) ? 'empty' : `${part(/ends at index (\d+)/)} / ${part(/\((?:term|epoch) (\d+)\)/)}`,
    part(/leads (\d+) partition/) ?? (broker ? '0' : '')];
}

/* This maps explain's message names to the page's, where they differ. */
const KINDS = {
  'vote request': 'vote', 'pre-vote request': 'prevote', 'pre-vote reply': 'prevote reply', 'forwarded command': 'propose',
  'request to take over': 'timeout now', 'batch of records': 'replicate', 'ISR change': 'alter partition',
  'BeginQuorumEpoch request': 'begin epoch', 'EndQuorumEpoch request': 'end epoch',
};

/* Asserts that the player's node rows, messages in flight (`flying`) and text about partitions (`troubled`) agree with
 * `explain --at` for the same time. */
function assertMatchesExplain(scenario, at, {rows, flying, troubled}) {
  const {state} = JSON.parse(spawnSync(RAFTSIM, ['explain', scenario, '--at', at, '--format', 'json'], {cwd: top}).stdout);
  const explanationOf = what => state.find(line => line.what === what)?.text ?? '', where = `${scenario} at ${at}`;
  for (const row of rows)
    expectedRow(row[0], explanationOf(row[0]), row[6] !== '').forEach((wanted, i) => {
      if (typeof wanted === 'number') assert.ok(Math.abs(seconds(row[i]) - wanted) <= 6e-4 + wanted / 100, `${where}: ${row}; ${wanted}`);
      else if (wanted !== null) assert.equal(row[i], wanted, `${where}: ${row}; ${explanationOf(row[0])}`);
    });
  const count = (words, one) => (words.match(one)?.length ?? 0) + Number(/and (\d+) more/.exec(words)?.[1] ?? 0);
  assert.equal(count(flying, /\u2192/g), count(explanationOf('on the way'), /\(sent /g), `${where}: ${flying}; ${explanationOf('on the way')}`);
  const first = /in flight: (.+?) from (\S+) to (\S+)/.exec(explanationOf('on the way'));
  assert.ok(!explanationOf('on the way') || flying.startsWith(`${KINDS[first[1]] ?? first[1]} ${first[2]} \u2192 ${first[3]}`), where);
  assert.equal(troubled, state.filter(({what}) => what === 'partitions' || what === '').map(line => line.text).join('\n'), where);
}

for (const scenario of ['split-vote', 'cloudflare-2020', 'random-members', 'live-pauses', 'kraft-broker-crash'])
  test(`at random instants of ${scenario} the cluster is what explain --at says`, async () => {
    const page = await open(plot(scenario)), next = seededRandom(Number(process.env.SEED ?? 42));
    for (let i = 0; i < fewOrAll(8, 40); i++) {
      const {width} = await page.locator('#overview').boundingBox(), way = next();
      if (way < .5 || !i) await page.locator('#overview').click({position: {x: 2 + next() * (width - 6), y: 20}});
      else if (way < .7) await page.keyboard.press(',');
      else await page.keyboard.press('.');
      assertMatchesExplain(scenario, await cursorTime(page), await readClusterPanel(page));
    }
    assert.deepEqual(page.wrong, []);
  });

test('the logs of a run with random faults agree on every committed entry, at all times', async () => {
  const page = await open(plot('random-faults-etcd'));
  const entries = await page.evaluate(() => Array.from({length: 600}, () => {
    document.getElementById('forth').click();
    const [indexes, ...logs] = [...document.querySelectorAll('#logs div')].map(row => [...row.querySelectorAll('i')]);
    return logs.flatMap(cells => cells.flatMap((cell, i) => cell.className ? [[indexes[i].textContent, Number(cell.textContent)]] : []));
  }).flat().filter(([index, term]) => index && term));
  const termAt = new Map(entries);
  assert.ok(new Set(termAt.values()).size > 2);
  assert.deepEqual(entries.filter(([index, term]) => termAt.get(index) !== term), []);
});

test('a broker that leads a partition on in a new epoch counts it once', async () => {
  assertMatchesExplain('random-kafka', '59s', await readClusterPanel(await open(`${plot('random-kafka')}#at=59s`)));
});

test('the sentence of an instant counts what it leaves out, and names the cause of an outage', async () => {
  const url = plot('split-vote', '--set', 'timeline=[{"at": "1s", "do": "crash", "node": ["n3", "n4", "n5"]}]');
  assert.equal(await text(await open(`${url}#at=1s`), '#now'), 'n3 crashes; n4 crashes; and 1 more.');
  assert.match(await text(await open(plot('cloudflare-2020')), '#now'), /^n2 refuses/);
});

test('it plays through quiet time and an election, pauses, and its address leads there again', async () => {
  const url = plot('split-vote'), page = await open(url, {reducedMotion: 'no-preference'});
  assert.match(await text(page, '#now'), /^n1 crashes/);
  for (const key of ['>', '>', ' ']) await page.keyboard.press(key);
  assert.equal(await page.locator('#speed').inputValue(), '4');
  await page.locator('#ring .candidate').first().waitFor();
  await page.locator('#ring .leader').waitFor();
  await page.locator('#play').click();
  const again = await open(`${url}#at=${await cursorTime(page)}`);
  assert.equal(await text(page, '#play'), 'Play');
  assert.deepEqual(await readClusterPanel(again), await readClusterPanel(page));
  assert.equal(await text(again, '#now'), await text(page, '#now'));
  assert.deepEqual([...page.wrong, ...again.wrong], []);
});

test('for a reader who wants no motion it plays from event to event', async () => {
  const page = await open(plot('split-vote')), events = new Set([await text(page, '#clock')]);
  for (let i = 0; i < 60; i++) await page.keyboard.press('.').then(async () => events.add(await text(page, '#clock')));
  await page.keyboard.press('n');
  await page.locator('#speed').selectOption('16');
  await page.locator('#play').click();
  const times = await page.evaluate(async () => {
    const seen = new Set();
    while (seen.size < 8) seen.add(await new Promise(requestAnimationFrame) && document.getElementById('clock').textContent);
    return [...seen];
  });
  assert.deepEqual(times.filter(time => !events.has(time)), []);
});

test('cut links are shown with their direction', async () => {
  const url = plot('split-vote', '--set', 'timeline=[{"at": "1s", "do": "cut", "from": "n2", "to": "n3", "for": "1s"},' +
    '{"at": "1s", "do": "cut", "from": "n4", "to": "n5", "both": true}]');
  assert.equal((await readClusterPanel(await open(`${url}#at=1.5s`))).cut, 'n2 \u2192 n3, n4 \u2194 n5');
  assert.equal((await readClusterPanel(await open(`${url}#at=2s`))).cut, 'n4 \u2194 n5');
});

/* Replaces `plot` with `run` in the raftsim command line, and runs the result with a trace. Returns the trace events
 * before `atSeconds`, and the number of faults that begin at that time. The events' `item` field, which numbers the
 * scenario's faults, is dropped: adding a fault to "timeline" renumbers the recurring faults in "chaos". */
function traceBefore(command, place, atSeconds) {
  const trace = join(place, 'trace.jsonl'), run = command.replace(' plot ', ' run ');
  assert.notEqual(spawnSync('/bin/sh', ['-c', `${run} --trace ${trace}`], {cwd: place}).status, 2, run);
  const records = readFileSync(trace, 'utf8').trim().split('\n').map(JSON.parse).filter(record => 'at_ns' in record);
  return {past: records.filter(({at_ns}) => at_ns < atSeconds * 1e9).map(({item, ...record}) => JSON.stringify(record)).join('\n'),
    begun: records.filter(({record, at_ns}) => record === 'action_begin' && Math.abs(at_ns - atSeconds * 1e9) <= 1001).length};
}

/* Clicks each fault in the "What if?" panel and runs the copied command. Checks that the fault begins and that earlier
 * events stay the same. Returns the faults' names. */
async function checkOfferedFaults(page, place, atSeconds) {
  const {past, begun} = traceBefore(await text(page, '#replay'), place, atSeconds), names = await page.locator('#offers button').allInnerTexts();
  assert.ok(past.length > 1000);
  for (const name of names) {
    await page.locator('#offers').getByText(name, {exact: true}).click();
    await page.locator('#answer').getByText('Copied').waitFor();
    const command = await page.evaluate(() => navigator.clipboard.readText());
    assert.equal(command, await page.locator('#command').textContent());
    assert.match(execFileSync('/bin/sh', ['-c', command], {cwd: place, encoding: 'utf8', env: {PATH: '/nowhere'}}), /-what-if-seed\d+\.html\n/);
    const changed = traceBefore(command, place, atSeconds);
    assert.ok(changed.past === past, `${name} changed the past`);
    assert.ok(changed.begun > begun || name === 'heal all', `${name} did not begin`);
  }
  return names;
}

/* Opens the page with clipboard access, and creates a temporary folder called `name`. Returns [page, folder]. */
async function openWithClipboardAndTempDir(url, name) {
  const place = join(folder, name);
  mkdirSync(place);
  return [await open(url, {permissions: ['clipboard-read', 'clipboard-write']}), place];
}

for (const [scenario, at, some] of [['split-vote', 1.5, ['crash', 'transfer', 'loss']], ['random-faults-etcd', 1.9, ['pause', 'flap']],
  ['kraft-broker-cut-off-tcp', 9, ['heartbeat-stop', 'block-dial']]])
  test(`each fault that ${scenario} offers runs, and leaves the past as it was`, async () => {
    const [page, place] = await openWithClipboardAndTempDir(`${plot(fileURLToPath(new URL(`scenarios/${scenario}.json`, top)))}#at=${at}s`, scenario);
    await page.locator('#ring .follower').first().click();
    const names = await checkOfferedFaults(page, place, at);
    await page.evaluate(() => scrollTo(0, 0));
    const {x, y, width, height} = await page.locator('#ring .wire').first().boundingBox();
    await page.mouse.click(x + width / 2, y + height / 2);
    names.push(...await checkOfferedFaults(page, place, at));
    assert.deepEqual(some.filter(name => !names.includes(name)), []);
    assert.deepEqual(page.wrong, []);
  });

test('a node that is down offers only repairs, and "heal all" restores its links too', async () => {
  const timeline = 'timeline=[{"at": "1s", "do": "crash", "node": "n1"}, {"at": "1s", "do": "isolate", "node": "n1"}]';
  const [page] = await openWithClipboardAndTempDir(`${plot('split-vote', '--set', timeline)}#at=2s`, 'healed');
  await page.locator('#ring .down').click();
  assert.deepEqual(await page.locator('#offers button').allInnerTexts(), ['start', 'reconnect', 'heal all']);
  await page.locator('#offers').getByText('heal all').click();
  const command = await page.locator('#command').textContent();
  const healed = execFileSync('/bin/sh', ['-c', `${command} --out ${folder}`], {cwd: top, encoding: 'utf8', env: {PATH: '/nowhere'}});
  const {rows, cut} = await readClusterPanel(await open(`${pathToFileURL(healed.split('\n')[0])}#at=3s`));
  assert.deepEqual([rows[0][1] === 'down', cut], [false, '']);
});

test('the command for a fault at the end of a run extends the run', async () => {
  const [page] = await openWithClipboardAndTempDir(`${plot('split-vote', '--set', 'until=failover')}#at=1h`, 'extended');
  await page.locator('#ring .leader').click();
  await page.locator('#offers').getByText('crash').click();
  const command = (await page.locator('#command').textContent()).replace(' plot ', ' run ');
  assert.match(spawnSync('/bin/sh', ['-c', command], {cwd: top, encoding: 'utf8'}).stdout, /2 leader changes/);
});

test('names with markup or shell characters stay text in the cluster and its commands', async () => {
  const bad = '<img src=x>\'"$(touch a)`touch b`;!', file = join(folder, `${bad}.json`);
  writeFileSync(file, JSON.stringify({name: bad, description: bad, cluster: {nodes: ['n1', 'n2', 'n3']}, duration: '4s'}));
  const [page, place] = await openWithClipboardAndTempDir(`${plot(file, '--set', `description=${bad}`)}#at=3s`, 'hostile');
  await page.locator('#nodes button').first().click();
  await checkOfferedFaults(page, place, 3);
  assert.deepEqual(readdirSync(place).sort(), ['reports', 'trace.jsonl']);
  assert.equal(await page.locator('img').count(), 0);
  assert.deepEqual(page.wrong, []);
});

test('a page from logs shows what they tell, and offers no fault', async () => {
  const path = join(folder, 'night.html'), input = `a | 2026-03-04 02:10:00.512 I | raft: 1a became leader at term 7
b | 2026-03-04 02:10:00.514 I | raft: raft.node: 2b elected leader 1a at term 7
b | 2026-03-04 02:13:26.710 I | raft: 2b became candidate at term 8
c | 2026-03-04 02:13:26.714 I | raft: 3c [logterm: 7, index: 9, vote: 0] cast MsgVote for 2b [logterm: 7, index: 9] at term 8
b | 2026-03-04 02:13:26.716 I | raft: 2b became leader at term 8
c | 2026-03-04 02:13:28.000 I | raft: 3c became follower at term 9
`;
  spawnSync(RAFTSIM, ['diagnose', '-', '--page', path], {input});
  const page = await open(`${pathToFileURL(path)}#at=02:13:26.715`), {rows} = await readClusterPanel(page);
  assert.deepEqual(rows.map(row => row.slice(0, 6)), [['a', 'unknown', '', '', '', ''],
    ['b', 'candidate', '8', 'b', '?', '?'], ['c', 'follower', '8', 'b', '?', '?']]);
  await page.locator('#ring .candidate').click();
  assert.ok(!await page.locator('#whatif').isVisible());
  const later = await readClusterPanel(await open(`${pathToFileURL(path)}#at=02:13:28.001`));
  assert.deepEqual(later.rows[2].slice(0, 4), ['c', 'follower', '9', '?']);
  assert.deepEqual(page.wrong, []);
});

test('a page from logs takes no term from a later line', async () => {
  const path = join(folder, 'nomad.html'), input = `2026-05-12T07:40:00.000Z [INFO]  nomad.raft: entering follower state: follower="Node at 192.0.2.2:4647 [Follower]" leader-address= leader-id=
2026-05-12T07:40:40.000Z [INFO]  nomad.raft: entering candidate state: node="Node at 192.0.2.2:4647 [Candidate]" term=9
`;
  spawnSync(RAFTSIM, ['diagnose', '-', '--page', path], {input});
  assert.deepEqual((await readClusterPanel(await open(`${pathToFileURL(path)}#at=07:40:20`))).rows[0].slice(1, 3), ['follower', '?']);
});

test('a long run says where it has left timers and logs out', async () => {
  const page = await open(`${plot('leader-crash', '--set', 'duration=2h')}#at=1h`), {rows} = await readClusterPanel(page);
  assert.deepEqual(rows.map(row => row[5]), rows.map(row => row[1] === 'leader' && row[5] !== '?' ? row[5] : '?'));
  assert.match(await text(page, '#unknown'), /only around its longest outages/);
});
