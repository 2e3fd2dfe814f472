/* Packs a scenario into the fragment of a URL, which browsers do not send to the server. */

const SCENARIO_BYTES_MAX = 1 << 20;

const toBase64 = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));

/* Decodes base64 and decompresses it with gzip. Throws as soon as the output exceeds `limit` bytes. */
export async function gunzipBase64(base64, limit = Infinity) {
  const packed = atob(base64), bytes = new Uint8Array(packed.length), chunks = [];
  for (let i = 0; i < packed.length; i++) bytes[i] = packed.charCodeAt(i);
  /* Feed the decompressor small pieces, so that a link that expands a thousandfold is stopped early. */
  const PIECE = 16384, pieces = new ReadableStream({
    start(stream) {
      for (let at = 0; at < bytes.length; at += PIECE) stream.enqueue(bytes.subarray(at, at + PIECE));
      stream.close();
    },
  });
  const reader = pieces.pipeThrough(new DecompressionStream('gzip')).getReader();
  for (let size = 0, chunk; (chunk = (await reader.read()).value);) {
    if ((size += chunk.length) > limit) throw new RangeError('too large');
    chunks.push(chunk);
  }
  return new Blob(chunks);
}

/* Returns a URL fragment that holds raftsim's version and the scenario's text, gzipped and in base64url. */
export async function scenarioToFragment(version, scenario) {
  const packed = await new Response(new Blob([scenario]).stream().pipeThrough(new CompressionStream('gzip'))).arrayBuffer();
  const base64url = toBase64(new Uint8Array(packed)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  return `#version=${version}&scenario=${base64url}`;
}

/* Returns {version, scenario}, or null if the fragment is damaged or too large. */
export async function parseFragment(fragment) {
  const [, version, base64url] = /^#version=([\w.+-]{1,20})&scenario=([\w-]+)$/.exec(fragment) ?? [];
  try {
    return {version, scenario: await (await gunzipBase64(base64url.replaceAll('-', '+').replaceAll('_', '/'), SCENARIO_BYTES_MAX)).text()};
  } catch {
    return null;
  }
}
