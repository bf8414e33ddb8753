/** MDN's compatibility data, applied to the supported browsers. */
import { createRequire } from 'node:module'
import type { BrowserName, CompatData, Identifier } from '@mdn/browser-compat-data'
import { supportedBrowsers } from '../../browsers/supported.ts'

export const data: CompatData = createRequire(import.meta.url)('@mdn/browser-compat-data')

const isAtMost = (a: string, b: string) => a.replace('≤', '').localeCompare(b, 'en', { numeric: true }) <= 0

/** Whether a supported browser lacks the feature. The build adds vendor prefixes to CSS, so `withPrefix` accepts those. */
export function isMissing(feature: Identifier | undefined, withPrefix = false): boolean {
  const support = feature?.__compat?.support
  if (support === undefined) return false
  return !supportedBrowsers.every(({ mdn, version }) =>
    [support[mdn as BrowserName] ?? []]
      .flat()
      .some(
        ({ version_added: added, version_removed: removed, flags, prefix, alternative_name: alias }) =>
          added &&
          isAtMost(added, version) &&
          !(removed && isAtMost(removed, version)) &&
          !flags &&
          (withPrefix || !(prefix || alias)),
      ),
  )
}

const children = (parent: Identifier | undefined) =>
  Object.entries(parent ?? {}).filter(([name]) => /^[a-z\d]+(_static)?$/i.test(name)) as [
    string,
    Identifier,
  ][]

/** Every global, with the owner `globalThis`, and its static and instance members. The data marks only web APIs as static. */
export const apis = [...children(data.api), ...children(data.javascript.builtins)].flatMap(
  ([owner, global]) => [
    { owner: 'globalThis', name: owner, isStatic: true, isMissing: isMissing(global) },
    ...children(global)
      .filter(([name]) => name !== owner)
      .map(([name, member]) => ({
        owner,
        name: name.replace('_static', ''),
        isStatic: name.endsWith('_static'),
        isMissing: isMissing(member),
      })),
  ],
)
