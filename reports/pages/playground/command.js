/* Runs one raftsim command in a new instance of the WebAssembly module, with its files in memory. */
import {ConsoleStdout, File, OpenFile, PreopenDirectory, WASI} from '@bjorn3/browser_wasi_shim';

export const SCENARIO_FILE = 'scenario.json';

/* Stubs that throw, for the SQLite and zlib functions that the module imports. No playground command calls them. */
const missingLibraries = new Proxy({}, {
  get: (_, name) => () => { throw new Error(`${name} is not available in a browser`); },
});

/* The WASI shim reports no rights for a folder, so access() would find it read-only. This class reports all rights. */
class WritableFolder extends PreopenDirectory {
  fd_fdstat_get() {
    const answer = super.fd_fdstat_get();
    answer.fdstat.fs_rights_base = answer.fdstat.fs_rights_inherited = BigInt.asUintN(64, -1n);
    return answer;
  }
}

function makeTerminalStream(onText) {
  const decoder = new TextDecoder();
  return new ConsoleStdout(bytes => onText(decoder.decode(bytes, {stream: true})));
}

/* Runs raftsim and returns {status, out, err, file}. `file` is the text of the output file whose name ends in `keep`.
 * stdout and stderr appear as terminals, so raftsim colours its output and reports progress on stderr. */
export function runCommand(module, {words, scenario, keep, columns = 80}, onProgress = () => {}) {
  const folder = new WritableFolder('.', new Map([[SCENARIO_FILE, new File(new TextEncoder().encode(scenario))]]));
  const result = {out: '', err: ''};
  /* raftsim overwrites its progress line on stderr with "\rTEXT\x1b[K". Report TEXT and remove it from the output. */
  const onError = text => {
    result.err = (result.err + text).replace(/[^\n\r]*\r(.*?)\x1b\[K/g, (_, progress) => {
      if (progress) onProgress(progress.trim());
      return '';
    });
  };
  const streams = [new OpenFile(new File([])),
    makeTerminalStream(text => { result.out += text; }), makeTerminalStream(onError)];
  const wasi = new WASI(['raftsim', words[0], SCENARIO_FILE, ...words.slice(1)], [`COLUMNS=${columns}`],
    [...streams, folder], {debug: false});
  result.status = wasi.start(new WebAssembly.Instance(module, {wasi_snapshot_preview1: wasi.wasiImport, env: missingLibraries}));
  const kept = keep && [...folder.dir.contents].find(([name]) => name.endsWith(keep));
  return kept ? {...result, file: new TextDecoder().decode(kept[1].data)} : result;
}
