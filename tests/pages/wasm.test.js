/* Tests that the WebAssembly module, run under Node as in the playground's worker, gives the native results. */
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {basename, join} from 'node:path';
import {after, test} from 'node:test';
import {inflateSync} from 'node:zlib';
import {runCommand, SCENARIO_FILE} from '../../reports/pages/playground/command.js';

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

test('the page is at most 2.5 MB', () => assert.ok(read('build/playground.html').length <= 2.5e6));
