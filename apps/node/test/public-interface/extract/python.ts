/** The Python SDK: the names in `__all__`, with their public methods, parameters and attributes. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Entry, type Item, item, optional } from '../item.ts'
import type { Sources } from './sources.ts'

export function python({ root }: Sources): Item {
  const [file] = globSync('packages/*/src/**/holdfast.py', { cwd: root })
  return file ? describePython(readFileSync(join(root, file), 'utf8')) : item()
}

export function describePython(text: string): Item {
  const names = /^__all__ = \[([^\]]*)\]/m.exec(text)?.[1]?.match(/\w+/g) ?? []
  const blocks = text.split(/^(?=\w)/m)
  const entries = names.flatMap((name): Entry[] => {
    const block = blocks.find((each) => new RegExp(`^(class |def )?${name}\\b`).test(each))
    if (block === undefined) return []
    const functions = [
      ...block.matchAll(/^(?: {4})?(?:async )?def (__\w+__|[a-z]\w*)\((.*?)\)(?: ->.*?)?:\s/gms),
    ]
    const attributes = [...block.matchAll(/^ +(self\.[\w., ]+) = /gm)].flatMap(([, targets]) =>
      [...targets!.matchAll(/self(\.[a-z]\w*)/g)].map(([, attribute]): Entry => [attribute!, item()]),
    )
    const methods = functions.map(([, method, list]): Entry => [`.${method}`, item([], parameters(list!))])
    return [[name, item([], [...attributes, ...methods])]]
  })
  return item([], entries)
}

/** Callers pass parameters by position or by name, so both are recorded. */
function parameters(list: string): Entry[] {
  const all = list
    .replaceAll(/\([^)]*\)|\[[^\]]*\]|"[^"]*"/g, '')
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '' && each !== 'self')
  const star = all.findIndex((each) => /^\*(?!\*)/.test(each))
  return all.flatMap((each, index): Entry[] => {
    const [, stars = '', name = ''] = /^(\**)(\w*)/.exec(each)!
    if (stars !== '') return name === '' ? [] : [[stars, item()]]
    const isKeywordOnly = star !== -1 && index > star
    return [[isKeywordOnly ? `-${name}` : `(${index + 1})`, optional(item([name]), each.includes('='))]]
  })
}
