/* Runs the native raftsim to collect the scenarios, presets and JSON schema that the playground's menus and editor
 * need. build.js calls makeCatalogue. */
import {spawnSync} from 'node:child_process';
import {readFileSync} from 'node:fs';
import {dirname} from 'node:path';

/* Runs raftsim in the repository's root, `top`. Returns its version, schema, shipped scenarios, presets with
 * faults, and an example of a settings file. */
export function makeCatalogue(program, top) {
  const raftsim = (...words) => spawnSync(program, words, {cwd: top, encoding: 'utf8', maxBuffer: 1 << 26}).stdout;
  const runJson = (...words) => JSON.parse(raftsim(...words, '--format', 'json'));
  /* Lists a preset's faults with their scenarios. Faults for which `raftsim new` prints nothing do not apply to the
   * preset, and are dropped. `test` also lists the faults that it skips. */
  const faultsOf = preset => runJson('test', '--preset', preset, '--quick', '--only', 'crash,pause').rows
    .map(({keys, title}) => ({name: keys.fault, title, text: raftsim('new', '--preset', preset, '--fault', keys.fault)}))
    .filter(({text}) => text);
  return {
    version: raftsim('--version').trim().split(' ')[1],
    schema: JSON.parse(raftsim('schema')),
    scenarios: runJson('list', 'scenarios').map(({name, help, file}) =>
      ({name, help, folder: dirname(file), text: readFileSync(`${top}/${file}`, 'utf8')})),
    systems: runJson('list', 'presets').map(({name, help}) => ({name, help, faults: faultsOf(name)})),
    exampleSettings: {preset: 'kubeadm', name: 'etcd.yaml', text: readFileSync(`${top}/examples/etcd.yaml`, 'utf8')},
  };
}
