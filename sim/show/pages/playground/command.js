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

/* The shim counts the characters of the arguments, so a file name such as "zürich.yaml" would overflow their buffer. */
function countArgumentsInBytes(wasi) {
  wasi.wasiImport.args_sizes_get = (countAt, sizeAt) => {
    const memory = new DataView(wasi.inst.exports.memory.buffer);
    memory.setUint32(countAt, wasi.args.length, true);
    memory.setUint32(sizeAt, new TextEncoder().encode(`${wasi.args.join('\0')}\0`).length, true);
    return 0;
  };
}

function makeTerminalStream(onText) {
  const decoder = new TextDecoder();
  return new ConsoleStdout(bytes => onText(decoder.decode(bytes, {stream: true})));
}

/* Runs raftsim and returns {status, out, err, file}. `file` is the text of the output file whose name ends in `keep`.
 * The `scenario`, if any, is the first operand; `files` lists further inputs as [name, text].
 * stdout and stderr appear as terminals, so raftsim reports progress on stderr.
 * `onLine` receives each line of stdout as soon as it is complete. */
export function runCommand(module, {words, scenario, files = [], keep}, onProgress = () => {}, onLine = null) {
  const operands = scenario === undefined ? [] : [SCENARIO_FILE];
  const inputs = [...operands.map(name => [name, scenario]), ...files];
  const folder = new WritableFolder('.', new Map(inputs.map(([name, text]) => [name, new File(new TextEncoder().encode(text))])));
  const result = {out: '', err: ''};
  /* raftsim overwrites its progress line on stderr with "\rTEXT\x1b[K". Report TEXT and remove it from the output. */
  const onError = text => {
    result.err = (result.err + text).replace(/[^\n\r]*\r(.*?)\x1b\[K/g, (_, progress) => {
      onProgress(progress.trim());
      return '';
    });
  };
  let partialLine = '';
  const onOutput = text => {
    result.out += text;
    if (!onLine) return;
    const lines = (partialLine + text).split('\n');
    partialLine = lines.pop();
    for (const line of lines) onLine(line);
  };
  const streams = [new OpenFile(new File([])), makeTerminalStream(onOutput), makeTerminalStream(onError)];
  const wasi = new WASI(['raftsim', words[0], ...operands, ...words.slice(1)], [],
    [...streams, folder], {debug: false});
  countArgumentsInBytes(wasi);
  result.status = wasi.start(new WebAssembly.Instance(module, {wasi_snapshot_preview1: wasi.wasiImport, env: missingLibraries}));
  const kept = keep && [...folder.dir.contents].find(([name]) => name.endsWith(keep));
  return kept ? {...result, file: new TextDecoder().decode(kept[1].data)} : result;
}
