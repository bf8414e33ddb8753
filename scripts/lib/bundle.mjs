// Bundles the daemon into apps/node/dist: plain JavaScript in few files starts faster and in less memory than the
// TypeScript sources, which every thread would have to strip of its types for itself.
// node scripts/lib/bundle.mjs [ROOT [DIST]] [--no-sdk]
import { cpSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { build } from 'esbuild'
import { dispatcher, onlyNodeCommands, withoutNode } from './bundler/node-commands.ts'
import { plainImports } from './bundler/plain-imports.ts'
import { pureContract } from './bundler/pure-contract.ts'
import { buildSdk } from './sdk.mjs'

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { 'no-sdk': { type: 'boolean' } },
})
const [root = process.cwd(), dist = join(root, 'apps/node/dist')] = positionals
const bundle = join(dist, 'bundle')
mkdirSync(dist, { recursive: true })
for (const database of ['cluster', 'node', 'outbox']) {
  const migrations = join(dist, database, 'migrations')
  // One that was renamed must not stay beside itself.
  rmSync(migrations, { recursive: true, force: true })
  cpSync(join(root, 'packages/db', database, 'migrations'), migrations, { recursive: true })
}

/** smtp-server has a private key for those who give none, which the whole world knows. Here it always gets the node's. */
const noCommonKey = {
  name: 'no-common-key',
  setup({ onLoad }) {
    onLoad({ filter: /smtp-server\/dist\/\w+\/tls-options\.js$/ }, () => ({
      contents: 'export default (options) => ({ ...options })',
    }))
  },
}

mkdirSync(bundle, { recursive: true })
cpSync(join(root, 'apps/node/src/trust/common-passwords.bin'), join(bundle, 'common-passwords.bin'))
/** Each is one file: shared with the command, its code would lie in dozens of chunks, and most of theirs is not its own. */
const threads = {
  'writer-thread': 'apps/node/src/log/writer-thread.ts',
  'reader-thread': 'apps/node/src/reader/reader-thread.ts',
  'search-thread': 'apps/node/src/reader/search-thread.ts',
  'edge-thread': 'apps/node/src/edge/edge-thread.ts',
  'hash-thread': 'apps/node/src/trust/hash-thread.ts',
  'audit-thread': 'apps/node/src/services/audit/audit-thread.ts',
  'store-thread': 'apps/node/src/services/files/store/store-thread.ts',
  'snapshot-thread': 'apps/node/src/peer/snapshot-thread.ts',
  'backup-thread': 'apps/node/src/services/operations/backup/backup-thread.ts',
  'restore-thread': 'apps/node/src/roles/restore/restore-thread.ts',
  'import-thread': 'apps/node/src/services/messaging/imports/mattermost/import-thread.ts',
}
const options = {
  absWorkingDir: root,
  // One level below dist, so that paths relative to a module hold for sources and bundle alike.
  outdir: bundle,
  outExtension: { '.js': '.mjs' },
  chunkNames: 'chunk-[hash]',
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  // Only the checkout's own bundle is debugged.
  sourcemap: positionals.length < 2 && 'linked',
  sourcesContent: false,
  // V8 keeps the source text in memory. Names stay, for stack traces.
  minifyWhitespace: true,
  lineLimit: 160,
  logLevel: 'warning',
  // ES modules where a package has both kinds: a CommonJS one imported lazily would hide its names under `default`.
  mainFields: ['module', 'main'],
  alias: { bufferutil: './apps/node/src/platform/websocket-mask.ts' },
  plugins: [plainImports, pureContract, noCommonKey],
  // They carry native binaries. The last 2 are optional parts of ssh2, which are not shipped.
  external: ['better-sqlite3', '@node-rs/argon2', 'cpu-features', '*/sshcrypto.node'],
  // Packages in CommonJS ask for a require that modules do not have.
  banner: {
    js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);",
  },
}
try {
  const main = 'apps/node/src/main.ts'
  await Promise.all([
    build({ ...options, entryPoints: threads }),
    build({
      ...options,
      entryPoints: { command: main },
      splitting: true,
      plugins: [...options.plugins, withoutNode],
    }),
    // Split among all subcommands, a node's code would be hundreds of chunks.
    build({
      ...options,
      entryPoints: { serve: main },
      chunkNames: 'serve-[hash]',
      splitting: true,
      plugins: [...options.plugins, onlyNodeCommands],
    }),
  ])
  writeFileSync(join(bundle, 'main.mjs'), dispatcher)
  if (!flags['no-sdk']) await buildSdk(root, dist)
} catch (error) {
  if (!('errors' in error)) console.error(error.message)
  // esbuild has said what is wrong; its stack says nothing about the sources.
  process.exit(1)
}

// A node that still runs on the last bundle loads parts of it later, so what was replaced stays for a day.
const dayMs = 86_400_000
for (const name of readdirSync(bundle)) {
  const file = join(bundle, name)
  if (Date.now() - statSync(file).mtimeMs > dayMs) rmSync(file)
}
