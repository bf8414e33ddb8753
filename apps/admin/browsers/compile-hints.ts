/**
 * Marks the chat's start-up scripts in a finished export for eager compilation: `node browsers/compile-hints.ts FOLDER`.
 * Chromium then compiles them in the background while they download, instead of each function on the main thread at its
 * first call (https://v8.dev/blog/explicit-compile-hints). Other browsers ignore the comment.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const [folder = 'out'] = process.argv.slice(2)
const page = readFileSync(join(folder, 'messages.html'), 'utf8')
for (const script of new Set(page.match(/_next\/static\/chunks\/[\w.~-]+\.js/g))) {
  const path = join(folder, script)
  writeFileSync(path, `//# allFunctionsCalledOnLoad\n${readFileSync(path, 'utf8')}`)
}
