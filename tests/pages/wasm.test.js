/* Tests that the WebAssembly module, run under Node as in the playground's worker, gives the native results. */
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {basename, join} from 'node:path';
import {after, test} from 'node:test';
import {inflateSync} from 'node:zlib';
import {runCommand, SCENARIO_FILE} from '../../sim/show/pages/playground/command.js';
import {commandWords, fieldsOf, locateRefusal, shellCommand, splitAtFlags} from '../../sim/show/pages/playground/cluster/fields.js';

const read = path => readFileSync(new URL(`../../${path}`, import.meta.url));
const module = new WebAssembly.Module(read('build/wasm/raftsim.wasm'));
const folder = mkdtempSync(join(tmpdir(), 'raftsim-wasm-'));
after(() => rmSync(folder, {recursive: true}));

const shipped = readdirSync(new URL('../../scenarios', import.meta.url), {recursive: true}).filter(file => file.endsWith('.json'));
const scenarioOf = name => String(read(`scenarios/${shipped.find(file => basename(file, '.json') === name)}`));

function runNative([command, ...flags], scenario) {
  writeFileSync(join(folder, SCENARIO_FILE), scenario);
  return spawnSync(process.env.RAFTSIM, [command, SCENARIO_FILE, ...flags], {cwd: folder, argv0: 'raftsim', encoding: 'utf8', env: {}});
}

test('every shipped scenario gives its golden hash', () => {
  assert.ok(shipped.length > 300);
  for (const file of shipped) {
    const {out} = runCommand(module, {words: ['run', '--format', 'golden'], scenario: String(read(`scenarios/${file}`))});
    assert.equal(out, String(read(`tests/golden/${basename(file, '.json')}.txt`)), file);
  }
});

for (const name of ['split-vote', 'cloudflare-2020', 'kraft-broker-crash']) {
  const scenario = scenarioOf(name);
  for (const words of [['run'], ['explain', '--runs', '4'], ['sweep', '--runs', '8']])
    test(`${words[0]} of ${name} has the native JSON and exit status`, () => {
      const all = [...words, '--format', 'json'], wasm = runCommand(module, {words: all, scenario}), native = runNative(all, scenario);
      const parse = text => ({...JSON.parse(text), elapsed_s: 0});
      assert.deepEqual([wasm.status, parse(wasm.out)], [native.status, parse(native.stdout)]);
    });

  test(`the picture of ${name} has the native data`, () => {
    const words = ['plot', '--out', '.'], dataOf = page => inflateSync(Buffer.from(/id="data">([^<]*)/.exec(page)[1], 'base64'));
    const native = readFileSync(join(folder, runNative(words, scenario).stdout.split('\n')[0]), 'utf8');
    assert.ok(dataOf(runCommand(module, {words, scenario, keep: '.html'}).file).equals(dataOf(native)));
  });
}

test("a user's code is refused with exit status 2", () => {
  const {status, err} = runCommand(module, {words: ['run', '--backend', './mine.so'], scenario: scenarioOf('split-vote')});
  assert.equal(status, 2);
  assert.match(err, /in a browser/);
});

/* ---- Test my cluster ---- */

const eventsOf = lines => lines.split('\n').filter(Boolean).map(line => JSON.parse(line));
const runInShell = command => spawnSync('bash', ['-c', `raftsim() (exec -a raftsim "$RAFTSIM" "$@"); ${command}`], {cwd: folder, encoding: 'utf8'});

/* Runs the form's `values` with the text of the `settings` file, on one seed. */
function testCluster(values, settings, only = 'crash') {
  const words = [...commandWords(values), '--seeds', '7..7', '--only', only, '--format', 'jsonl'];
  const result = runCommand(module, {words, files: settings ? [[values.settings, settings]] : []});
  return {...result, words, events: eventsOf(result.out)};
}

const SECRET = 'hunter2-do-not-leak';
const PASTED = [
  ['etcd-3.7', 'election-timeout = 4000', `name: a\ninitial-cluster-token: ${SECRET}\nelection-timeout: 4000\n`],
  ['etcd-3.7', 'election-timeout = 4000', `ETCD_ROOT_PASSWORD=${SECRET}\nETCD_ELECTION_TIMEOUT=4000\n`],
  ['etcd-3.7', 'election-timeout = 4000', `services:\n  a:\n    image: etcd\n    command: etcd --auth-token ${SECRET} --election-timeout 4000\n`],
  ['consul', 'raft_multiplier = 2', `encrypt = "${SECRET}"\nperformance {\n  raft_multiplier = 2\n}\n`],
  ['consul', 'raft_multiplier = 2', `{\n"encrypt": "${SECRET}",\n"performance": {"raft_multiplier": 2}}\n`],
  ['nomad', 'raft_multiplier = 2', `server {\n  enabled = true\n  encrypt = "${SECRET}"\n  raft_multiplier = 2\n}\n`],
  ['nomad', 'raft_multiplier = 2', `{"server": {"encrypt": "${SECRET}",\n"raft_multiplier": 2}}\n`],
  ['vault', 'multiplier = 2', `ui = true\nseal "transit" {\n  token = "${SECRET}"\n}\nstorage "raft" {\n  performance_multiplier = 2\n}\n`],
  ['vault', 'multiplier = 2', `{"token": "${SECRET}",\n"storage": {"raft": {"performance_multiplier": 2}}}\n`],
  ['vault', 'multiplier = 2', 'server:\n  ha:\n    enabled: true\n    replicas: 5\n    raft:\n      enabled: true\n      config: |\n' +
    `        token = "${SECRET}"\n        storage "raft" {\n          performance_multiplier = 2\n        }\n`],
  ['kraft-4.3', 'timeout.ms = 14000', `process.roles=broker\nssl.key.password=${SECRET}\nbroker.session.timeout.ms=14000\n`],
];

test('pasted settings need no file name, may come from Windows, and their secrets are in no output', () => {
  for (const [preset, expected, text] of PASTED) {
    const [plain, windows] = [text, `\ufeff${text.replaceAll('\n', '\r\n')}`].map(one => testCluster({preset, settings: 'settings'}, one));
    assert.ok(plain.events.at(-1)?.settings.includes(expected), text + plain.err);
    assert.equal(windows.out, plain.out);
    assert.ok(!(plain.out + plain.err).includes(SECRET), text);
  }
});

test('one pasted file gives the cluster that it describes, or is refused with the cause', () => {
  const keeper = '<coordination_settings>\n<heart_beat_interval_ms>2&#53;0</heart_beat_interval_ms>\n</coordination_settings>\n';
  const members = '{_id: 0, host: "a"}, {_id: 1, host: "b"}, {_id: 2, host: "c", arbiterOnly: true}';
  for (const [preset, text, status, expected] of [
    ['keeper', keeper, 6, 'heart_beat_interval_ms = 250'],
    ['keeper', keeper.replace('_ms>\n</', '>\n</'), 2, 'settings:2:34: invalid XML'],
    ['mongodb', `rs.initiate({_id: "rs", members: [${members}]})\n`, 1, 'arbiter'],
    ['nats', '{"name": "orders", "subjects": ["a"], "num_replicas": 2}\n', 1, 'stream orders'],
    ['etcd-3.7', 'services:\n  a:\n    image: quay.io/coreos/etcd:v3.4.27\n    command: etcd\n', 1, 'etcd-3.4 with 1 voter'],
    ['kraft-4.3', 'bootstrap.servers=a:9092\nacks=1\n', undefined, 'acks = 1'],
    ['consul', 'server = true\n<<<<<<< HEAD\nui = true\n=======\n>>>>>>> new\n', 2, 'conflict'],
    ['etcd-3.7', 'election-timout: 2500\n', 2, 'election-timeout'],
    ['etcd-3.7', 'process.roles=broker\nnode.id=1\nlog.dirs=/data\n', 2, 'Kafka']]) {
    const result = testCluster({preset, settings: 'settings'}, text), output = result.out + result.err;
    assert.ok(output.includes(expected) && result.status === (status ?? result.status), `${text}${result.status} ${output.slice(-600)}`);
  }
});

test("the command for CI gives the page's results, and a row's scenario is the run of its replay", () => {
  for (const [values, text] of [
    [{preset: 'etcd-3.7', settings: `-${'東京'.repeat(20)} it's $HOME.yaml`, zones: 'a,b,c', rtt: '10ms,20ms,30ms'}, PASTED[0][2]],
    [{preset: 'kraft-4.3', settings: 'settings', 'give-up': '40s', set: 'disk.fsync=9ms'}, PASTED.at(-1)[2]]]) {
    writeFileSync(join(folder, values.settings), text);
    const {words, status, events} = testCluster(values, text), native = runInShell(shellCommand(words));
    assert.deepEqual([status, events], [native.status, eventsOf(native.stdout)]);
    const {scenario, replay} = events[1], hashOf = golden => /\b[0-9a-f]{16}\b/.exec(golden)[0];
    assert.equal(hashOf(runCommand(module, {words: ['run', '--format', 'golden'], scenario}).out),
      hashOf(runInShell(`${replay.replace(' explain ', ' run ')} --format golden`).stdout));
  }
});

const withLabels = (text, preset) => splitAtFlags(text, preset).map(part => part.label ?? part).join('');

test('every flag that the results of any system suggest is a field of the form', () => {
  const cases = [
    ...JSON.parse(runInShell('raftsim list presets --format json').stdout).map(({name}) => [{preset: name}, '', 'crash,pause,slow-disk']),
    ...[PASTED[0], PASTED.at(-1)].map(([preset, , text]) => [{preset, settings: 'settings'}, text]),
    [{preset: 'etcd-3.7', storage: 'ephemeral', together: '2', client: 'one'}, '', 'together,lost-disks'],
    [{preset: 'etcd-3.7', 'max-events': '100'}],
    [{preset: 'kraft-4.3', 'give-up': '40s', replicas: '1'}]];
  for (const [values, settings, only] of cases) {
    const {events} = testCluster(values, settings, only), {judgement, page} = events.at(-1);
    const texts = [judgement.reason, ...events.filter(({scenario}) => scenario).map(({details}) => details ?? ''),
      ...page.flatMap(({items}) => items).filter(({label}) => label !== 'Skipped').map(({text}) => text)];
    assert.doesNotMatch(withLabels(texts.join('\n'), values.preset), /--[a-z]/);
  }
  const ofEtcd = 'etcd has no flag --client-cert; write --pre-vote=false';
  assert.equal(withLabels(ofEtcd, 'etcd-3.7'), ofEtcd);
});

test('a wrong value is refused at its field, without a flag', () => {
  for (const preset of ['etcd-3.7', 'kraft-4.3'])
    for (const field of fieldsOf(preset).slice(2))
      for (const wrong of ['?', '-1 x']) {
        const values = {preset, [field.name]: wrong}, {status, err} = testCluster(values), refusal = locateRefusal(err, values);
        assert.deepEqual([status, refusal.field], [2, field], err);
        assert.doesNotMatch(withLabels(refusal.text, preset), /--[a-z]/);
      }
});

test('the page is at most 2.6 MB', () => assert.ok(read('build/playground.html').length <= 2.6e6));
