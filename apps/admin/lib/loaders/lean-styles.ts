/** A Turbopack loader that makes PatternFly's style sheets smaller and cheaper to apply. It relies on their one-line declarations. */
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

export const styleFiles =
  /@patternfly\/(react-core\/dist\/styles\/base|react-styles\/css\/components\/\w+\/[\w-]+)\.css$/

const unusedSelector = /@font-face|\.pf-v6-pficon|\.pf-v6-theme-(felt|glass|high-contrast)/
const topLevelRule = /^([^\s}][^{]*)\{\n.*?^\}\n/gms
const variableName = /--pf-v6-c-[\w-]+/g
const declaration = /^ +(--pf-v6-c-[\w-]+): (.*);\n/gm

/** Removes the web fonts, the icon font and all themes but light and dark. */
export function withoutUnusedRules(css: string): string {
  return css.replace(topLevelRule, (rule, selector: string) => (unusedSelector.test(selector) ? '' : rule))
}

/**
 * A component declares the variables of all its variants on every element, over 350 on a button, and the browser resolves each
 * of them. This turns the constant ones into fallbacks, which are resolved only where they apply and can still be overridden.
 * @param isShared whether another style sheet names the variable
 */
export function inlineConstants(css: string, isShared: (name: string) => boolean): string {
  // Every mention but a plain read: declarations, registrations and reads with a fallback of their own.
  const declared: string[] = css.replace(/var\([\w-]+\)/g, '').match(variableName) ?? []
  const constants = new Map<string, string>()
  const collect = (line: string, name: string, value: string): string => {
    if (declared.indexOf(name) !== declared.lastIndexOf(name) || isShared(name)) return line
    if (/var\((?!--pf-t--)|initial|inherit|unset|revert/.test(value)) return line
    constants.set(name, value)
    return ''
  }
  return css
    .replace(topLevelRule, (rule, selector: string) =>
      /^\.pf-v6-c-[a-z-]+ $/.test(selector) ? rule.replace(declaration, collect) : rule,
    )
    .replace(variableName, (name) => (constants.has(name) ? `${name}, ${constants.get(name)}` : name))
}

let sheetCounts: Map<string, number> | undefined

/** The number of component style sheets that name each variable. */
function countSheets(folder: string): Map<string, number> {
  const counts = new Map<string, number>()
  for (const path of globSync('*/*.css', { cwd: folder }))
    for (const name of new Set(readFileSync(join(folder, path), 'utf8').match(variableName)))
      counts.set(name, (counts.get(name) ?? 0) + 1)
  return counts
}

export default function loader(this: { resourcePath: string }, source: string): string {
  if (this.resourcePath.endsWith('/base.css')) return withoutUnusedRules(source)
  sheetCounts ??= countSheets(dirname(dirname(this.resourcePath)))
  return inlineConstants(source, (name) => sheetCounts?.get(name) !== 1)
}
