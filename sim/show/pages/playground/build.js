/* Writes the playground as one HTML file: node build.js PROGRAM WASM-FOLDER PAGE. scripts/compile/playground calls it. */
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {createHash} from 'node:crypto';
import {readFileSync, readdirSync, renameSync, writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {gzipSync} from 'node:zlib';
import {buildSync} from 'esbuild';
import {makeCatalogue} from './catalogue.js';
import {runCommand} from './command.js';

const [program, wasmFolder, pagePath] = process.argv.slice(2);
const top = fileURLToPath(new URL('../../../..', import.meta.url));
const read = path => readFileSync(path, 'utf8');
const gzipToBase64 = bytes => gzipSync(bytes, {level: 9}).toString('base64');
/* zopfli writes gzip that is 4 % smaller than zlib's. */
const zopfliToBase64 = path => execFileSync('zopfli', ['--i3', '-c', path], {maxBuffer: 1 << 26}).toString('base64');

/* Bundles `entry` with esbuild. Returns the minified text and the names of the npm packages that it includes. */
function bundle(entry, define = {}) {
  const {outputFiles, metafile} = buildSync({entryPoints: [entry], bundle: true, minify: true, write: false, metafile: true,
    legalComments: 'none', mainFields: ['module', 'main'], define});
  const packages = Object.keys(metafile.inputs).map(path => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1]);
  assert.doesNotMatch(outputFiles[0].text, /<\/(script|style)|<!--/i, 'the bundle would end its own element');
  return {text: outputFiles[0].text, packages: packages.filter(Boolean)};
}

function npmLicence(name) {
  const folder = `node_modules/${name}`, file = readdirSync(folder).sort().findLast(one => /^licen[cs]e/i.test(one));
  return file ? read(`${folder}/${file}`) : `Licence: ${JSON.parse(read(`${folder}/package.json`)).license}`;
}

/* Returns the licences of everything in the page. Packages with the same licence text share one copy of it. */
function licences(packages) {
  const runtime = readdirSync('/usr/share/doc').find(name => /^libclang-rt-\d+-dev-wasm32$/.test(name));
  const owners = new Map();
  for (const [name, text] of [
    ['raftsim', read(`${top}/LICENSE`)], ['cJSON', read(`${wasmFolder}/cjson/LICENSE`)], ['libyaml', read(`${wasmFolder}/libyaml/License`)],
    ['expat', read(`${wasmFolder}/expat/expat/COPYING`)],
    ...['libxxhash-dev', 'wasi-libc', runtime].map(name => [name, read(`/usr/share/doc/${name}/copyright`)]),
    ...[...new Set(packages)].sort().map(name => [name, npmLicence(name)])])
    owners.set(text, [...owners.get(text) ?? [], name]);
  return [...owners].map(([text, names]) => `==== ${names.join(', ')} ====\n\n${text.trim()}\n`).join('\n');
}

/* Returns the page's Content Security Policy. The iframe that shows the output of `raftsim plot` inherits the policy,
 * so the policy also allows the hashes of that output's script and style. */
function contentPolicy(module, scenario, script, style) {
  const picture = runCommand(module, {words: ['plot', '--out', '.'], scenario, keep: '.html'}).file;
  const [, pictureStyle, pictureScript] = /style-src ('[^']+'); script-src ('[^']+')/.exec(picture);
  const hash = text => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
  // Firefox saves the picture as SVG or PNG only if its frame may load a blob.
  return `default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:; worker-src blob:; frame-src blob:; ` +
    `style-src ${hash(style)} ${pictureStyle}; script-src ${hash(script)} ${pictureScript} 'wasm-unsafe-eval'`;
}

const wasm = readFileSync(`${wasmFolder}/raftsim.wasm`), module = new WebAssembly.Module(wasm);
for (const {module: library, name} of WebAssembly.Module.imports(module))
  assert.ok(library !== 'env' || /^(sqlite3_|inflate|uncompress$)/.test(name), `${name} is undefined: see scripts/compile/wasm.mk and sim/wasi/`);
const catalogue = makeCatalogue(program, top);
const worker = bundle('worker.js'), app = bundle('app.js', {WORKER_SOURCE: JSON.stringify(worker.text)}), style = bundle('page.css');
const parts = {
  policy: contentPolicy(module, catalogue.scenarios[0].text, app.text, style.text),
  style: style.text,
  script: app.text,
  version: catalogue.version,
  wasm: zopfliToBase64(`${wasmFolder}/raftsim.wasm`),
  catalogue: gzipToBase64(JSON.stringify({...catalogue, licences: licences([...worker.packages, ...app.packages])})),
};
writeFileSync(`${pagePath}.part`, read('page.html').replace(/\{\{(\w+)\}\}/g, (_, name) => parts[name]));
renameSync(`${pagePath}.part`, pagePath);
