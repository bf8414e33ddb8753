/** Compares this version's results with a release's, and checks corrections against the changelog. */
import semver from 'semver'
import type { Json } from './recordings.ts'

export interface Correction {
  scenario: string
  case: string
  /** The releases whose result no longer holds. */
  releases: string[]
  /** A quotation from an entry under "Breaking" or "Corrections" of a later version. */
  changelog: string
  /** The new values, by their path in the case's results. */
  now: Record<string, Json>
}

const absent = '<absent>'
const isObject = (value: Json): value is { [key: string]: Json } =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

type Difference = { path: string; was: Json; now: Json }

/** An object may gain fields. An array keeps its length and order. */
export function differences(was: Json, now: Json = absent, path: string[] = []): Difference[] {
  if (Array.isArray(was) && Array.isArray(now) && was.length === now.length)
    return was.flatMap((each, index) => differences(each, now[index], [...path, String(index)]))
  if (isObject(was) && isObject(now))
    return Object.entries(was).flatMap(([key, each]) => differences(each, now[key], [...path, key]))
  return was === now ? [] : [{ path: path.join('.'), was, now }]
}

/** One line for each difference that no correction pins, and for each pinned value that is no difference. */
export function faults(recorded: Json, replayed: Json, corrections: Pick<Correction, 'now'>[]): string[] {
  const pinned = new Map(corrections.flatMap(({ now }) => Object.entries(now)))
  const found = differences(recorded, replayed)
  const isPinned = ({ path, now }: Difference) =>
    pinned.has(path) && differences(pinned.get(path) as Json, now).length === 0
  return [
    ...found
      .filter((each) => !isPinned(each))
      .map(({ path, was, now }) => `${path} was ${JSON.stringify(was)}, and is ${JSON.stringify(now)}`),
    ...[...pinned.keys()]
      .filter((path) => !found.some((each) => each.path === path))
      .map((path) => `${path} has a correction that no longer applies`),
  ]
}

const minQuotationLength = 20
const plain = (text: string) => text.replaceAll('**', '').replaceAll(/\s+/g, ' ')

export function isAnnounced(changelog: string, quotation: string, release: string): boolean {
  const entries = changelog
    .split(/^## /m)
    .slice(1)
    .filter((section) => semver.gt(section.split(/\s/)[0] ?? '', release))
    .flatMap((section) => section.split(/^### /m).filter((part) => /^(Breaking|Corrections)\n/.test(part)))
    .flatMap((part) => part.split(/^- /m).slice(1))
  return (
    quotation.length >= minQuotationLength && entries.some((entry) => plain(entry).includes(plain(quotation)))
  )
}
