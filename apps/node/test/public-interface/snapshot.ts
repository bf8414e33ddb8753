/** The recorded interfaces: `current/`, and one frozen folder per release, each with one file per section. */
import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import { findBreaks } from './compare.ts'
import type { Exception } from './exceptions.ts'
import { format, type Item, item, parse } from './item.ts'

const snapshotsFolder = join(import.meta.dirname, 'snapshots')
const maxOutputBytes = 32 * 1024 * 1024

/** The snapshot of the working tree, which also protects additions that are not released yet. */
export const current = 'current'

export async function extract(checkout: string): Promise<Item> {
  const main = join(import.meta.dirname, 'extract/main.ts')
  const { stdout } = await promisify(execFile)(process.execPath, [main, checkout], {
    maxBuffer: maxOutputBytes,
  })
  return parse(stdout)
}

/** Only 0.1.0 had no installable SDK, so only its deep imports of `@holdfast/api` are public. */
export function publicPart(extracted: Item, name: string): Item {
  const isPublic = (section: string) => section !== 'deep-imports' || name === '0.1.0'
  return item(
    [],
    [...extracted.children].filter(([section, { children }]) => isPublic(section) && children.size > 0),
  )
}

export function readSnapshots(): Map<string, Item> {
  const read = (folder: string) =>
    readdirSync(folder).map(
      (file) => [basename(file, '.txt'), parse(readFileSync(join(folder, file), 'utf8'))] as const,
    )
  const names = existsSync(snapshotsFolder) ? readdirSync(snapshotsFolder) : []
  return new Map(names.map((name) => [name, item([], read(join(snapshotsFolder, name)))]))
}

export function writeSnapshot(name: string, extracted: Item): void {
  const folder = join(snapshotsFolder, name)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  for (const [section, content] of publicPart(extracted, name).children)
    writeFileSync(join(folder, `${section}.txt`), format(content))
}

export interface Verdict {
  /** Breaks without an exception, each with the snapshots that it concerns. */
  breaks: string[]
  unusedExceptions: Exception[]
}

export function judge(
  now: Item,
  snapshots: ReadonlyMap<string, Item>,
  exceptions: readonly Exception[],
): Verdict {
  const applies = ({ since }: Exception, name: string) =>
    name === current ? !snapshots.has(since) : name.localeCompare(since, 'en', { numeric: true }) < 0
  const used = new Set<Exception>()
  const broken = new Map<string, string[]>()
  for (const [name, snapshot] of snapshots)
    for (const sentence of findBreaks(snapshot, now)) {
      const exception = exceptions.find((each) => applies(each, name) && each.breaks.test(sentence))
      if (exception) used.add(exception)
      else broken.set(sentence, [...(broken.get(sentence) ?? []), name])
    }
  return {
    breaks: [...broken].map(([sentence, names]) => `${sentence} [${names.join(', ')}]`),
    unusedExceptions: exceptions.filter((each) => !used.has(each)),
  }
}

export const advice = `These changes break programs written against the snapshots in brackets. Keep the old name or behaviour beside the new one.
If a change closes a security hole, add it to public-interface/exceptions.ts.
If only [${current}] is named, no release has the item: delete its lines from public-interface/snapshots/${current}.`
