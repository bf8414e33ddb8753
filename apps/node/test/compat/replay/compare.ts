/** Compares this version's results with the latest release's. */
import type { Break } from './breaks.ts'
import type { Json } from './recordings.ts'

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

/** One line for each difference that no break pins, and for each pinned value that is no difference. */
export function faults(recorded: Json, replayed: Json, breaks: Pick<Break, 'now'>[]): string[] {
  const pinned = new Map(breaks.flatMap(({ now }) => Object.entries(now)))
  const found = differences(recorded, replayed)
  const isPinned = ({ path, now }: Difference) =>
    pinned.has(path) && differences(pinned.get(path) as Json, now).length === 0
  return [
    ...found
      .filter((each) => !isPinned(each))
      .map(({ path, was, now }) => `${path} was ${JSON.stringify(was)}, and is ${JSON.stringify(now)}`),
    ...[...pinned.keys()]
      .filter((path) => !found.some((each) => each.path === path))
      .map((path) => `${path} has a break that no longer applies`),
  ]
}
