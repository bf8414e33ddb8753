/** The exports of the JavaScript SDK, `@holdfast/client`, and of the workspace package `@holdfast/api`. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { SymbolFlags, type Symbol as TsSymbol } from 'typescript/sync'
import { type Entry, type Item, item } from '../item.ts'
import type { Sources } from './sources.ts'
import type { Types } from './types.ts'

/** The SDK's two entry points, and the public client modules. */
const sdkModule =
  /^(sdk\/(index|node)|client(\/(api|login|device-key|browser-key-store|node|node-key-file|node-list))?)$/

/** Every import path below `@holdfast/api/`, with its file. */
function modules({ root }: Sources): [name: string, file: string][] {
  const folder = join(root, 'packages/api')
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const found = Object.entries<string>(exports)
    // An exact path overrides a pattern.
    .sort(([a], [b]) => Number(b.includes('*')) - Number(a.includes('*')))
    .flatMap(([key, target]) => {
      const [prefix = '', suffix = ''] = target.slice(2).split('*')
      return globSync(target, { cwd: folder }).map((path): [string, string] => [
        key.slice(2).replace('*', path.slice(prefix.length, -suffix.length)),
        join(folder, path),
      ])
    })
  return [...new Map(found)].filter(([name]) => !name.endsWith('.test'))
}

/** Values with their whole signature; types with their members, because a type alone has no direction. */
export function sdk(sources: Sources, types: Types): Item {
  const describe = (symbol: TsSymbol): Item => {
    if (symbol.flags & SymbolFlags.Value) return item([], [['output', types.ofSymbol(symbol)]])
    const type = sources.checker.getDeclaredTypeOfSymbol(symbol)
    const members = types.describe(type).traits.every((trait) => /^(object|instance)$/.test(trait))
      ? types.properties(type)
      : []
    return item(
      [],
      members.map(([name]) => [name, item()]),
    )
  }
  const entries = modules(sources)
    .filter(([name]) => sdkModule.test(name))
    .map(([name, file]): Entry => {
      const exported = [...sources.exportsOf(file)]
      return [
        name,
        item(
          [],
          exported.map(([each, symbol]) => [each, describe(symbol)]),
        ),
      ]
    })
  return item([], entries)
}
