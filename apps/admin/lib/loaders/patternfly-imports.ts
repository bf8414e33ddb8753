/** PatternFly's index module makes the bundler parse every component. These rules import each name from its component's folder. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The value of an entry in Next's `modularizeImports`. */
export function directImports(root: string, name: string) {
  const folders: Record<string, string> = JSON.parse(
    readFileSync(join(root, 'node_modules', name, 'dist/dynamic-modules.json'), 'utf8'),
  )
  const rules = [...Map.groupBy(Object.entries(folders), ([, folder]) => folder)].map(([folder, members]) => [
    `(${members.map(([member]) => member).join('|')})`,
    `${name}/${folder.replace('/dynamic/', '/esm/')}`,
  ])
  return { transform: Object.fromEntries(rules), skipDefaultConversion: true }
}
