// Writes a Brotli and a gzip copy beside every file of the built admin UI that becomes smaller by it. The node sends the
// copy that a browser takes, so that it compresses nothing while it runs.
// node scripts/lib/compress-ui.mjs FOLDER [--only .br|.gz] [--fast]; existing copies are kept, so an interrupted run can continue.
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { extname, join } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import { brotliCompress, constants, gzip } from 'node:zlib'

const texts = new Set(['.css', '.html', '.js', '.json', '.svg', '.txt', '.webmanifest'])
/** Below this the headers weigh more than what is saved. */
const smallestBytes = 512

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string' }, fast: { type: 'boolean' } },
})

const ways = {
  '.br': (bytes) =>
    promisify(brotliCompress)(bytes, {
      params: {
        [constants.BROTLI_PARAM_MODE]: constants.BROTLI_MODE_TEXT,
        [constants.BROTLI_PARAM_QUALITY]: flags.fast ? 6 : constants.BROTLI_MAX_QUALITY,
        [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
      },
    }),
  '.gz': (bytes) => promisify(gzip)(bytes, { level: constants.Z_BEST_COMPRESSION }),
}

const [folder] = positionals
const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).values()
await Promise.all(Array.from({ length: availableParallelism() }, compressEntries))

async function compressEntries() {
  for (const entry of entries) {
    if (!entry.isFile() || !texts.has(extname(entry.name))) continue
    const path = join(entry.parentPath, entry.name)
    const bytes = readFileSync(path)
    if (bytes.length < smallestBytes) continue
    for (const [ending, compress] of Object.entries(ways)) {
      if (ending !== (flags.only ?? ending) || existsSync(path + ending)) continue
      const copy = await compress(bytes)
      if (copy.length >= bytes.length) continue
      writeFileSync(`${path}.partial`, copy)
      renameSync(`${path}.partial`, path + ending)
    }
  }
}
