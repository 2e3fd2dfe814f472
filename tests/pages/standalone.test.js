/* Tests that the pages of a run and of real logs can be read without the scenario or the terminal. tests/pages/run
 * runs this file. */
import assert from 'node:assert/strict';
import {execFileSync, spawnSync} from 'node:child_process';
import {readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {test} from 'node:test';
import {pathToFileURL} from 'node:url';
import {RAFTSIM, drawnTexts, folder, open, plot, text, top} from './pictures.js';

const wordsOf = async page => (await drawnTexts(page)).map(({words}) => words);

test('a run without an outage names its system, lists its checks, and opens on its action', async () => {
  const page = await open(plot('seed-light-ready-handled'));
  assert.match(await text(page, 'header'), /simulated run of Chronik 2\.2\.3[^]*PASS no safety rule was broken, a leader was elected/);
  assert.equal(await page.locator('#checks tr').count(), 8);
  assert.ok((await wordsOf(page)).includes('propose n1 (30 times)'));
});

test('a stall that is longer than the failover is explained, and the clients\' chart shows the longest wait', async () => {
  const page = await open(plot('kraft-broker-cut-off-tcp'));
  assert.match(await text(page, '#also'), /TCP packet was lost[^]*a wait of 11\.1 s/);
  assert.match(await text(page, '#clients-summary'), /none failed.*slowest [\d.]+ s$/);
});

test('a lossy run has its fault, limit and wait in words, no line numbers, and one format on its axis', async () => {
  const file = join(folder, 'lossy.json');
  writeFileSync(file, execFileSync(RAFTSIM, ['new', '--preset', 'etcd-3.5', '--nodes', '5', '--fault', 'loss']));
  const page = await open(plot(file)), labels = await drawnTexts(page), words = await wordsOf(page), body = await text(page, 'body');
  assert.match(body, /simulated run of etcd 3\.5[^]*What clients saw[^]*slowest \d[^]*A wait lasts from/);
  assert.doesNotMatch(`${body} ${words}`, /\(line \d|all > all/);
  assert.ok(words.some(label => /^limit: .*, for the wait that began at/.test(label)), words);
  assert.equal(new Set(labels.filter(({y}) => y === 11).map(label => label.words.replace(/^\d+/, '').length)).size, 1);
});

test('a page from Kafka logs opens on the fenced brokers, lists them, and counts no votes that are not logged', async () => {
  execFileSync('tar', ['xf', 'tests/logs/kafka.tar.xz', '-C', folder, 'history/kafka-partitions-1'], {cwd: top});
  const logs = join(folder, 'history/kafka-partitions-1'), path = join(folder, 'fenced.html');
  spawnSync(RAFTSIM, ['diagnose', ...readdirSync(logs).filter(name => name.endsWith('.log')).map(name => join(logs, name)), '--runs', '2', '--out', path]);
  const page = await open(pathToFileURL(path).href);
  assert.match(await text(page, '#story'), /Broker \d+ was fenced/);
  assert.match(await text(page, '#outages'), /broker \d+ .*fenced/);
  assert.ok((await wordsOf(page)).includes('fenced'));
  assert.doesNotMatch(await text(page, '#campaigns'), /\b0 \(\d needed/);
  assert.deepEqual(page.wrong, []);
});
