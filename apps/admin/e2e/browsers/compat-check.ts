/** Finds syntax, APIs and CSS that a supported browser lacks. */
import { transform } from 'esbuild'
import { type Container, parse } from 'postcss'
import { supportedBrowsers } from '../../browsers/supported.ts'
import { apis, data, isMissing } from './compat-data.ts'

/** esbuild counts `\p{…}` as supported only with the newest Unicode tables. */
const supported = { 'regexp-unicode-property-escapes': true }

/** Whether esbuild would have to rewrite the script for the supported browsers. */
export async function hasNewerSyntax(script: string): Promise<boolean> {
  const targets = [['esnext'], supportedBrowsers.map(({ esbuild, version }) => esbuild + version)]
  const [latest, lowered] = await Promise.all(
    targets.map((target) => transform(script, { target, supported })),
  )
  return latest?.code !== lowered?.code
}

const missing = apis.filter((api) => api.isMissing)
const missingPaths = new Set(missing.map(({ owner, name }) => `${owner}.${name}`))
const isMissingGlobal = (name: string) =>
  missingPaths.has(`globalThis.${name}`) || missingPaths.has(`Window.${name}`)
const availableNames = new Set(apis.filter((api) => !api.isMissing).map(({ name }) => name))
const commonOwners =
  /^(Array|TypedArray|Uint8Array|ArrayBuffer|String|Set|Map|WeakMap|Blob|Response|Document|Navigator|Window|(HTML\w*)?Element)$/
/** Minified code has no types, so a method is recognised only if no available API has the same name. */
const missingMethods = new Set(
  missing
    .filter(({ owner, name }) => commonOwners.test(owner) && !availableNames.has(name))
    .map(({ name }) => name),
)

const matches = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, found = '']) => found)

/** A feature test guards the uses within this many characters after it. */
const guardReach = 1000

/** Optional calls, and calls just after a test with `typeof` or `in`, count as guarded. */
export function missingApis(source: string): string[] {
  // A spread would look like a member access.
  const script = source.replaceAll('...', ' ')
  const unguarded = (pattern: RegExp, isLacking: (api: string) => boolean) =>
    [...script.matchAll(pattern)].flatMap(({ 1: api = '', index }) => {
      if (!isLacking(api)) return []
      const name = api === ':popover-open' ? 'showPopover' : api.split('.').at(-1)
      const guard = new RegExp(`typeof [\\w$.]*${name}|"${name}" ?in`)
      return guard.test(script.slice(Math.max(0, index - guardReach), index)) ? [] : [api]
    })
  return [
    ...unguarded(/(?<![\w$.])([A-Z]\w+\.\w+)\(/g, (path) => missingPaths.has(path)),
    // Shorter names may be the minifier's.
    ...unguarded(/(?<![\w$.])(\w{8,})\(/g, isMissingGlobal),
    ...unguarded(/(\.(?<!(?:^|[^\w$.])[A-Z]\w\w+\.)\w+)\(/g, (method) => missingMethods.has(method.slice(1))),
    ...unguarded(/\.(?:keys|values|entries)\(\)(\.\w+)\(/g, (method) =>
      missingPaths.has(`Iterator${method}`),
    ).map((method) => `Iterator${method}`),
    ...unguarded(/(:has|:popover-open)[("'`]/g, () => true),
  ]
}

/** Rules inside `@supports` count as guarded. */
export function missingCss(sheet: string): { feature: string; selector: string }[] {
  const { properties, selectors, types, 'at-rules': atRules } = data.css
  const found: { feature: string; selector: string }[] = []
  const visit = ({ nodes = [] }: Container, selector: string): void => {
    for (const node of nodes) {
      const check = (feature: string, entry: typeof types) => {
        if (isMissing(entry, true))
          found.push({ feature, selector: node.type === 'rule' ? node.selector : selector })
      }
      if (node.type === 'atrule' && node.name !== 'supports') {
        check(`@${node.name}`, atRules?.[node.name])
        visit(node, selector)
      } else if (node.type === 'rule') {
        if (selector !== '') check('nesting', selectors?.nesting)
        for (const name of matches(node.selector, /:([a-z][a-z-]*)/g)) check(`:${name}`, selectors?.[name])
        visit(node, node.selector)
      } else if (node.type === 'decl' && !/^-[a-z]/.test(node.prop)) {
        const property = properties?.[node.prop]
        check(node.prop, property)
        if (!isMissing(property, true))
          for (const word of node.value.split(' ')) check(`${node.prop}: ${word}`, property?.[word])
        for (const name of matches(node.value, /([a-z-]+)\(/g))
          check(`${name}()`, types?.[name] ?? types?.color?.[name])
        for (const unit of matches(node.value, /\d([a-z]+)\b/g)) check(unit, types?.length?.[unit])
      }
    }
  }
  visit(parse(sheet), '')
  return found
}
