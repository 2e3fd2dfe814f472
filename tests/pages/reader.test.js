/* Tests what a reader who is new to raftsim takes from a run's page: the first screen, and that each fact is stated
 * once and in the right place. tests/pages/run runs this file. */
import assert from 'node:assert/strict';
import {execFileSync, spawnSync} from 'node:child_process';
import {readFileSync, readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {test} from 'node:test';
import {fileURLToPath, pathToFileURL} from 'node:url';
import {RAFTSIM, drawnTexts, folder, open, plot, text, top} from './pictures.js';

const PHONE = {viewport: {width: 390, height: 660}};

function plotOwn(name, scenario) {
  const file = join(folder, `${name}.json`);
  writeFileSync(file, JSON.stringify(scenario));
  return plot(file);
}

const longFault = node => ({duration: '110s', cluster: {nodes: 3, raft: {preset: 'etcd-3.6'}}, clients: [{propose: {every: '100ms'}}],
  timeline: [{at: '20s', do: 'isolate', node, for: '70s'}], objectives: {'client.failed_share': '<= 1%'}});

const rowsOf = (page, body) => page.locator(`${body} tr`).evaluateAll(rows => rows.map(row => [...row.cells].map(cell => cell.textContent)));

test('partitions that lose their leader together each show their own next leader and duration', async () => {
  const rows = await rowsOf(await open(plot('kraft-broker-crash')), '#outages');
  assert.deepEqual(rows.filter(row => /crashed/.test(row[2])).map(([, long, what, next]) => [what.split(':')[0], long, next]),
    [['orders/4', '8.05 s', 'n1'], ['orders/1', '7.9 s', 'n3']]);
  for (const row of rows) assert.equal(row.slice(1).join(' ').match(/[\d.]+ m?s\b/g).length, 1, `${row} has one duration`);
});

test('on a phone the first screen has the verdict and lanes, and a click on any time brings the picture back', async () => {
  const page = await open(plot('split-vote'), PHONE), pictureTop = async () => (await page.locator('#picture').boundingBox()).y;
  const third = (await drawnTexts(page)).find(({words, x}) => words === 'n3' && x === 2);
  assert.ok((await page.locator('#verdict').boundingBox()).y < 100 && await pictureTop() + third.y < PHONE.viewport.height);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  for (const section of await page.locator('.below section:visible:has(.link)').all()) {
    const link = section.locator('.link').last();
    await link.click();
    assert.ok(Math.abs(parseFloat(await text(page, '#clock')) - parseFloat(await link.innerText())) < .001);
    assert.ok(await pictureTop() >= 0 && await pictureTop() < 150);
  }
});

test('a vote is drawn at its time, with its label beside it', async () => {
  const page = await open(`${plot('split-vote')}#outage=1`, PHONE);
  await page.locator('#find').fill('n4 votes for n2');
  await page.keyboard.press('Enter');
  assert.match(await text(page, '#clock'), /^2\.093/);
  await page.keyboard.press('Escape');
  const labels = await drawnTexts(page), lane = labels.find(({words, x}) => words === 'n4' && x === 2).y;
  const x = (await page.locator('#cursor').boundingBox()).x + 1 - (await page.locator('#picture').boundingBox()).x;
  const label = labels.find(({words, y}) => words === '\u2713 n2' && Math.abs(y - lane) < 3);
  assert.ok(Math.min(Math.abs(label.left - x), Math.abs(label.left + label.width - x)) < 20, `${label.left} is far from ${x}`);
});

test('the search takes a bare number as seconds, keeps the order of words, and forgets "not found"', async () => {
  const page = await open(plot('split-vote')), search = words => page.locator('#find').fill(words).then(() => page.keyboard.press('Enter'));
  await search('nobody says this');
  await search('2.1');
  assert.deepEqual([await text(page, '#clock'), await text(page, '#found')], ['2.1000 s', '']);
  await search('votes for n2');
  assert.match(await text(page, '#why .chosen'), /votes for n2/);
  await search('1h');
  assert.match(await text(page, '#found'), /^the run ends at 4\.\d+ s$/);
  await page.keyboard.press('Escape');
  await page.keyboard.press('p');
  assert.equal(await text(page, '#which'), 'start-up');
});

test('a run with a fault of 70 s opens on its election, and has one count and one end of the failed requests', async () => {
  const page = await open(plotOwn('long-fault', longFault('leader'))), words = (await drawnTexts(page)).map(label => label.words);
  assert.ok(words.includes('would you vote for me?') && words.some(label => /^votes for n\d$/.test(label)), words);
  const [banner, ...others] = words.filter(label => /requests .*failed/.test(label));
  const [, end, count] = /to ([\d.]+) s: (\d+) requests/.exec(banner);
  assert.deepEqual(others, []);
  assert.match(await text(page, '#outages'), new RegExp(`\\s${count} requests of the client failed, until ${end} s`));
});

test('messages that TCP holds during a long fault draw no fan of arrows', async () => {
  const page = await open(plotOwn('long-isolation', longFault('follower')));
  await page.keyboard.press('0');
  await drawnTexts(page);
  const arrows = await page.evaluate(() => globalThis.arrows);
  assert.ok(arrows.length > 20);
  assert.deepEqual(arrows.filter(([x1, , x2]) => x2 - x1 > 60), []);
});

test('each tile makes one statement, and the legend names the bars that the run has', async () => {
  const page = await open(plot('split-vote'));
  assert.deepEqual(await page.locator('#results li').evaluateAll(tiles => tiles.map(tile => [...tile.children].map(part => part.textContent))), [
    ['Convergence', '320 ms', 'until the nodes follow a new leader'],
    ['Term churn', '3 terms', '1 with no winner; 1 leader change'],
    ['Failover', '298 ms', 'from losing a leader until one works']]);
  assert.match(await text(page, '.sheet > .key'), /leader\s+asks for votes\s+follower/);
});

test('a run that warns has its settings once, below the picture, and its chart leaves the first boot out of the verdict', async () => {
  const url = plotOwn('slow-boot', {duration: '200s', cluster: {nodes: 3, raft: {preset: 'etcd'}, startup: '45s'},
    timeline: [{at: '100s', for: '1s', do: 'crash', node: ['leader', 'follower']}]});
  const page = await open(url);
  assert.match(await text(page, '#judgement'), /^WARN there was no working leader for 4\d(\.\d)? s$/);
  assert.match(readFileSync(fileURLToPath(url).replace(/html$/, 'gp'), 'utf8'), /WARN +there was no working leader for 4\d(\.\d)? s['"]/);
  assert.doesNotMatch(await text(page, '#head'), /slow-boot|heartbeat/);
  assert.match(await text(page, '#settings'), /heartbeat/);
});

test('a page from logs gives an estimated outage the same range in its text, picture and table', async () => {
  execFileSync('tar', ['xf', 'tests/logs/etcd.tar.xz', '-C', folder, 'history/etcd-3.6-1'], {cwd: top});
  const logs = join(folder, 'history/etcd-3.6-1'), path = join(folder, 'estimated.html');
  spawnSync(RAFTSIM, ['diagnose', ...readdirSync(logs).filter(name => name.endsWith('.log')).map(name => join(logs, name)), '--runs', '2', '--out', path]);
  const page = await open(`${pathToFileURL(path)}#outage=1`), [, length] = /was elected (.*) later/.exec(await text(page, '#story'));
  assert.match(length, /^[\d.]+ m?s to [\d.]+ s$/);
  assert.ok((await drawnTexts(page)).some(({words}) => words.includes(length)));
  assert.ok((await rowsOf(page, '#outages')).some(row => row[1] === length));
});

test('an outage that never ended has one bar', async () => {
  const page = await open(plotOwn('no-quorum', {duration: '20s', cluster: {nodes: 3, raft: {preset: 'etcd-3.6'}},
    timeline: ['leader', 'follower'].map(node => ({at: '5s', do: 'crash', node}))}));
  assert.deepEqual((await drawnTexts(page)).map(({words}) => words.replace(/: .*/, '')).filter(words => /working leader|20\.000/.test(words)),
    ['at least 15 s without a working leader']);
});

test('a long run that opens on its slowest request has the timers and logs of that moment', async () => {
  const flags = '--preset kraft-4.3 --brokers 12 --zones 3 --rtt 20ms --fault rolling-restart'.split(' ');
  const page = await open(plotOwn('roll', {...JSON.parse(execFileSync(RAFTSIM, ['new', ...flags])), seed: 2}));
  assert.doesNotMatch(await text(page, '#nodes'), /\?/);
  assert.doesNotMatch(await text(page, '#outages'), /after 0 ms/);
});

test('a page shows what clients saw, saves it as CSV, and shows a clicked moment above', async () => {
  const url = plotOwn('served', longFault('leader')), page = await open(url), words = await page.evaluate(() => [...globalThis.clientWords].join('|'));
  for (const wanted of [/isolate/, /Latency of successful requests/, /longest wait: [\d.]+ s/, /\|100 ms\|/, /\|n\d/]) assert.match(words, wanted);
  assert.match(await text(page, '#clients-key'), /succeeded[^]*failed: /);
  const [saved] = await Promise.all([page.waitForEvent('download'), page.locator('#clients-csv').click()]);
  assert.equal(readFileSync(await saved.path(), 'utf8'), readFileSync(fileURLToPath(url).replace(/html$/, 'clients.csv'), 'utf8'));
  await page.locator('#clients-view').click();
  assert.match(await text(page, '#clock'), /^5\d\./);
  assert.deepEqual(page.wrong, []);
  assert.ok(await (await open(plot('split-vote'))).locator('#clients').isHidden());
});

test("a page from Kafka's logs has a short headline that is not green, names the brokers' lanes, and lists the partitions", async () => {
  const path = join(folder, 'kafka.html');
  execFileSync('tar', ['-xf', 'tests/logs/kafka.tar.xz', '-C', folder, '--wildcards', '*history/kafka-partitions-1/*'], {cwd: top});
  spawnSync(RAFTSIM, ['diagnose', join(folder, 'history/kafka-partitions-1'), '--page', path]);
  const page = await open(pathToFileURL(path).href);
  assert.equal(await text(page, '#verdict.plain'), 'At the end, 6 of 6 partitions have an out-of-sync replica.');
  assert.match(await text(page, '#judged'), /Broker 1 is still fenced/);
  assert.match(await text(page, '#description'), /broker 1 is n1/i);
  assert.match(await text(page, '#steps'), /PARTITIONS at the end\s+Out of sync: t0-0/);
});

test('rows that a timeline leaves out can be shown', async () => {
  const page = await open(plot('incidents/i10-election-churn')), rows = page.locator('#story li'), before = await rows.count();
  const gap = rows.getByText('rows are left out').first(), count = parseInt(await gap.innerText());
  await gap.click();
  assert.equal(await rows.count(), before - 1 + count);
  assert.match(await rows.nth(before - 2 + count).innerText(), /^[\d.]+ s/);
});

test("a page explains its verdict's metric, and names no entry of a scenario that the reader cannot see", async () => {
  const page = await open(plot('leader-crash', '--set', 'timeline=[{"at": "5s", "do": "crash", "node": "leader"}]',
    '--set', 'expect={"failover_ms": "<= 1ms"}'));
  assert.match(await text(page, '#head'), /longest outage of any leader/);
  assert.doesNotMatch(await text(page, '#story'), /timeline\[/);
});

const wordsOf = async page => (await drawnTexts(page)).map(({words}) => words);

test('arrows that would hide each other are left out, and zooming in shows them', async () => {
  const page = await open(plot('flapping-follower-check-quorum'));
  assert.match((await wordsOf(page)).join('|'), /zoom in to see \d+ (more )?messages/);
  assert.ok(await page.evaluate(() => globalThis.arrows.length) < 60);
  assert.equal(await page.locator('#logs').isVisible(), true);
  await page.keyboard.press('n');
  assert.ok((await wordsOf(page)).includes('vote for me?'));
});

test('a leader is not said to serve clients while the outage goes on', async () => {
  assert.equal((await wordsOf(await open(plot('cut-drops')))).filter(words => words === 'serves clients').length, 1);
});

test('a start-up opens on its first leader, without a limit for failovers, and a random loss is just "lost"', async () => {
  const page = await open(plot('lossy-30-percent', '--set', 'duration=5s')), words = await wordsOf(page);
  assert.ok((await rowsOf(page, '#nodes')).some(([, role]) => role === 'leader'));
  assert.deepEqual(words.filter(one => /^(lost: loss|limit)/.test(one)), []);
});

test('a calm run shows the node that joins late, and the side panel cuts no word off', async () => {
  const page = await open(plot('i26-metadata-split-fixed'));
  assert.equal(await text(page, '#which'), 'no outage after start-up');
  await page.locator('#find').fill('1s');
  await page.keyboard.press('Enter');
  assert.match(await text(page, '#logs'), /not started/);
  assert.ok(await page.locator('#logs small').evaluateAll(notes => notes.every(note => note.scrollWidth <= note.clientWidth)));
});
