/**
 * WebSocket masking (RFC 6455, section 5.3), bundled in place of `bufferutil`, the optional native addon of ws.
 * The fallback of ws reads the buffer's length for every byte. Once V8's Maglev compiler has inlined that loop, each read is a call.
 */

export function mask(
  source: Uint8Array,
  key: Uint8Array,
  output: Uint8Array,
  offset: number,
  length: number,
): void {
  const [a, b, c, d] = [key[0] ?? 0, key[1] ?? 0, key[2] ?? 0, key[3] ?? 0]
  let i = 0
  for (; i + 4 <= length; i += 4) {
    output[offset + i] = (source[i] ?? 0) ^ a
    output[offset + i + 1] = (source[i + 1] ?? 0) ^ b
    output[offset + i + 2] = (source[i + 2] ?? 0) ^ c
    output[offset + i + 3] = (source[i + 3] ?? 0) ^ d
  }
  for (; i < length; i++) output[offset + i] = (source[i] ?? 0) ^ (key[i & 3] ?? 0)
}

export const unmask = (buffer: Uint8Array, key: Uint8Array): void =>
  mask(buffer, key, buffer, 0, buffer.length)
