/** Versions of the product, in the order of semver.org: `1.4.0-rc.2` comes before `1.4.0`. */
import type SemVer from 'semver/classes/semver.js'
import parse from 'semver/functions/parse.js'

/** What was read before: each command of the log compares versions, and to read one costs as much as many a command. */
const known = new Map<string, SemVer | null>()
/** A facility has few. */
const maxKnown = 100

function read(text: string): SemVer | null {
  const before = known.get(text)
  if (before !== undefined) return before
  if (known.size === maxKnown) known.clear()
  const version = parse(text)
  known.set(text, version)
  return version
}

/** @throws TypeError */
function demand(text: string): SemVer {
  const version = read(text)
  if (version === null) throw new TypeError(`${text} is not a valid version`)
  return version
}

/** Below 0: `a` comes before `b`; 0: they are the same. @throws TypeError for what is no version */
export const compareVersions = (a: string, b: string): number => demand(a).compare(demand(b))

/** @throws TypeError for what is no version */
export const majorVersion = (text: string): number => demand(text).major

/** @throws TypeError for what is no version */
export const minorVersion = (text: string): number => demand(text).minor

/** Whether a text is a version as releases have it, without a prefix or build metadata. */
export const isVersion = (text: string): boolean => read(text)?.version === text
