/** A Turbopack loader that makes PatternFly's style sheets smaller and cheaper to apply. It relies on their one-line declarations. */
import { globSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

export const styleFiles =
  /@patternfly\/(react-core\/dist\/styles\/base(-no-reset)?|react-styles\/css\/(components|layouts)\/\w+\/[\w-]+)\.css$/

const unusedSelector = /@font-face|\.pf-v6-pficon|\.pf-v6-theme-(felt|glass|high-contrast)/
const topLevelRule = /^([^\s}][^{]*)\{\n.*?^\}\n/gms
const variableName = /--pf-v6-c-[\w-]+/g
const declaration = /^ +(--pf-v6-c-[\w-]+): (.*);\n/gm
const tokenName = /--pf-t--[\w-]+/g
/** Only those of a top-level rule. */
const tokenDeclaration = /^ {2}(--pf-t--[\w-]+): .*;\n/gm
const ownFolders = ['app', 'shell', 'features', 'live', 'components']
const restImport = '@import "@patternfly/react-core/dist/styles/base-no-reset.css";\n'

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

/**
 * PatternFly declares 1,000 design tokens, and a page without its components needs a fifth of them. The base style sheet keeps
 * those. The others load with the first component, in place of PatternFly's second base style sheet, which has the same tokens.
 * No token is in both parts, so their order does not matter.
 * @param own the UI's own style sheets and components
 */
export function splitTokens(base: string, own: string): { first: string; rest: string } {
  const values = Map.groupBy(base.matchAll(tokenDeclaration), ([, name]) => name)
  const needed = new Set((own + base.replace(tokenDeclaration, '')).match(tokenName))
  // A set's iterator also visits the tokens that are added on the way.
  for (const name of needed)
    for (const [line] of values.get(name) ?? [])
      for (const each of line.match(tokenName) ?? []) needed.add(each)
  const rest = [...base.matchAll(topLevelRule)].flatMap(([rule, selector]) => {
    const lines = [...rule.matchAll(tokenDeclaration)].filter(([, name = '']) => !needed.has(name))
    return lines.length === 0 ? [] : `${selector}{\n${lines.map(([line]) => line).join('')}}\n`
  })
  return {
    first: base.replace(tokenDeclaration, (line, name: string) => (needed.has(name) ? line : '')),
    rest: rest.join(''),
  }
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

interface LoaderContext {
  resourcePath: string
  getOptions(): { uiFolder: string }
  addContextDependency(folder: string): void
}

function readOwnStyles(context: LoaderContext): string {
  const folders = ownFolders.map((name) => join(context.getOptions().uiFolder, name))
  for (const folder of folders) context.addContextDependency(folder)
  return folders
    .flatMap((cwd) =>
      globSync('**/*.{css,tsx}', { cwd }).map((path) => readFileSync(join(cwd, path), 'utf8')),
    )
    .join('')
}

export default function loader(this: LoaderContext, source: string): string {
  const folder = dirname(this.resourcePath)
  if (basename(this.resourcePath).startsWith('base')) {
    const base = withoutUnusedRules(readFileSync(join(folder, 'base.css'), 'utf8'))
    const { first, rest } = splitTokens(base, readOwnStyles(this))
    return basename(this.resourcePath) === 'base.css' ? first : rest
  }
  if (basename(dirname(folder)) === 'layouts') return restImport + source
  sheetCounts ??= countSheets(dirname(folder))
  return restImport + inlineConstants(source, (name) => sheetCounts?.get(name) !== 1)
}
