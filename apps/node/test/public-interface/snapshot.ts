/** The recorded interface of the latest release: the folder snapshot/, with one file per section. */
import { execFile } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import { publicProcedures } from '@holdfast/api/contract/public-api'
import { type Entry, format, type Item, item, parse } from './item.ts'

const folder = join(import.meta.dirname, 'snapshot')
const versionFile = 'VERSION'
const maxOutputBytes = 32 * 1024 * 1024

/** The public interface of a checkout with installed packages. */
export async function extract(checkout: string): Promise<Item> {
  const main = join(import.meta.dirname, 'extract/main.ts')
  const { stdout } = await promisify(execFile)(process.execPath, [main, checkout], {
    maxBuffer: maxOutputBytes,
  })
  const all = parse(stdout)
  for (const section of ['access', 'procedures']) {
    const { children } = all.children.get(section) ?? item()
    for (const name of children.keys())
      if (!name.startsWith('frame.') && !publicProcedures.has(name)) children.delete(name)
  }
  return all
}

export function readSnapshot(): { version: string; content: Item } {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8')
  const sections = readdirSync(folder)
    .filter((file) => file !== versionFile)
    .map((file): Entry => [basename(file, '.txt'), parse(read(file))])
  return { version: read(versionFile).trim(), content: item([], sections) }
}

export function writeSnapshot(version: string, content: Item): void {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  writeFileSync(join(folder, versionFile), `${version}\n`)
  for (const [section, items] of content.children)
    writeFileSync(join(folder, `${section}.txt`), format(items))
}
