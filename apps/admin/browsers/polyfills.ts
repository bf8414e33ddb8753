/** Built-ins that the UI uses and a supported browser lacks. Next.js adds `URL.canParse`. Workers and the SDK get none of them. */
import { deferred } from '@holdfast/api/client/deferred'

function define(target: object, name: string, value: unknown): void {
  if (!(name in target)) Object.defineProperty(target, name, { value, writable: true, configurable: true })
}

define(Promise, 'withResolvers', deferred)

define(Map, 'groupBy', <Item, Key>(items: Iterable<Item>, keyOf: (item: Item, index: number) => Key) => {
  const groups = new Map<Key, Item[]>()
  for (const [index, item] of [...items].entries()) {
    const key = keyOf(item, index)
    const group = groups.get(key) ?? []
    group.push(item)
    groups.set(key, group)
  }
  return groups
})

// Unlike the built-in, a combined signal stays in memory for as long as its sources, unless it aborts.
define(AbortSignal, 'any', (signals: AbortSignal[]) => {
  const controller = new AbortController()
  for (const each of signals) {
    if (each.aborted) controller.abort(each.reason)
    each.addEventListener('abort', () => controller.abort(each.reason), { signal: controller.signal })
  }
  return controller.signal
})

define(URL, 'parse', (url: string, base?: string) => {
  try {
    return new URL(url, base)
  } catch {
    return null
  }
})

// With the flag `u`, a surrogate pair is one code point and does not match.
define(String.prototype, 'toWellFormed', function (this: string) {
  return this.replace(/\p{Surrogate}/gu, '\ufffd')
})
define(String.prototype, 'isWellFormed', function (this: string) {
  return !/\p{Surrogate}/u.test(this)
})

if (!('size' in URLSearchParams.prototype))
  Object.defineProperty(URLSearchParams.prototype, 'size', {
    configurable: true,
    get(this: URLSearchParams) {
      return [...this].length
    },
  })
