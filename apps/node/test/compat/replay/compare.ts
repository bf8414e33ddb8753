/** Compares this version's results with a release's, and checks corrections against the changelog. */
import semver from 'semver'
import type { Json } from './recordings.ts'

/** The evidence that an earlier result was wrong. A change under "Corrections" needs it. */
export type Evidence =
  /** A passage of the release's own manual that its result contradicts. `page` is relative to docs/. */
  | { page: string; says: string }
  /** The path of a text, list or count that the release had cut short. */
  | { lostAt: string }

export interface Correction {
  scenario: string
  case: string
  /** The releases whose result no longer holds. */
  releases: string[]
  /** A quotation from an entry under "Breaking" or "Corrections" of a later version. */
  changelog: string
  evidence?: Evidence | undefined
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

export const quotes = (text: string, quotation: string): boolean =>
  quotation.length >= minQuotationLength && plain(text).includes(plain(quotation))

/** Later releases break no program. */
const lastBreakingRelease = '0.4.0'

function sectionsOf(changelog: string): { version: string; heading: string; entries: string[] }[] {
  return changelog
    .split(/^## /m)
    .slice(1)
    .flatMap((release) =>
      release
        .split(/^### /m)
        .slice(1)
        .map((section) => ({
          version: release.split(/\s/, 1)[0] ?? '',
          heading: section.split('\n', 1)[0] ?? '',
          entries: section.split(/^- /m).slice(1),
        })),
    )
}

/** The versions that have a section "Breaking" although they may not. */
export const forbiddenBreaks = (changelog: string): string[] =>
  sectionsOf(changelog)
    .filter(({ version, heading }) => /break/i.test(heading) && semver.gt(version, lastBreakingRelease))
    .map(({ version }) => version)

/**
 * The reason why a result of `release` may not change in this way; null if it may. The test `manual-evidence` checks the passages of manuals.
 * @param recorded the release's results of the case
 */
export function objection(
  changelog: string,
  { changelog: quotation, evidence, now }: Pick<Correction, 'changelog' | 'evidence' | 'now'>,
  release: string,
  recorded: Json,
): string | null {
  const listing = sectionsOf(changelog).filter(
    ({ version, entries }) =>
      semver.gt(version, release) && entries.some((entry) => quotes(entry, quotation)),
  )
  if (
    listing.some(({ version, heading }) => heading === 'Breaking' && semver.lte(version, lastBreakingRelease))
  )
    return null
  if (!listing.some(({ heading }) => heading === 'Corrections')) return 'the changelog does not list it'
  if (evidence === undefined) return 'a correction needs evidence that the earlier result was wrong'
  if ('page' in evidence) return null
  const was = evidence.lostAt
    .split('.')
    .reduce<Json | undefined>((value, key) => (value as Record<string, Json> | undefined)?.[key], recorded)
  return isPartOf(was, now[evidence.lostAt]) ? null : `${evidence.lostAt} shows no lost data`
}

function isPartOf(was: Json | undefined, now: Json | undefined): boolean {
  if (typeof was === 'number' && typeof now === 'number') return now > was
  if (Array.isArray(was) && Array.isArray(now)) return now.length > was.length
  if (typeof was !== 'string' || typeof now !== 'string') return false
  return now.length > was.length && was.split(/\s+/).every((word) => now.includes(word))
}
