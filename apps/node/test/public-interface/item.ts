/**
 * The public interface as a tree, and its text format: one line per item, `path of names = traits`, sorted.
 *
 * | name | meaning |
 * |---|---|
 * | `input`, `output` | below it, data that a program sends or reads |
 * | `.field`, `[]`, `[0]`, `{}` | a field, the elements of a list, a tuple position, the values of a map |
 * | `(1)`, `()` | the first argument, the return value |
 * | `<label>` | one alternative of a union; the comparison ignores the label |
 *
 * Traits are types, JSON literals, roles, `optional`, `strict` and constraints such as `maxLength=64`.
 */
export interface Item {
  traits: string[]
  children: Map<string, Item>
}

export type Entry = readonly [name: string, item: Item]

export const item = (traits: readonly string[] = [], children: Iterable<Entry> = []): Item => ({
  traits: [...new Set(traits)].sort(),
  children: new Map([...children].map(([name, child]) => [escaped(name), child])),
})

export const optional = (shape: Item, isOptional = true): Item =>
  isOptional ? item([...shape.traits, 'optional'], shape.children) : shape

export const literal = (value: unknown): string => escaped(JSON.stringify(value))

export const isLiteral = (trait: string): boolean => /^("|-?\d|true$|false$)/.test(trait)

/** Spaces separate names and traits. */
export const escaped = (text: string): string => text.replaceAll(/\s/g, (space) => encodeURIComponent(space))

export function format(root: Item, path = ''): string {
  return [...root.children]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, child]) => {
      const traits = child.traits.length > 0 ? ` = ${child.traits.join(' ')}` : ''
      return `${path}${name}${traits}\n${format(child, `${path}${name} `)}`
    })
    .join('')
}

export function parse(text: string): Item {
  const root = item()
  for (const line of text.split('\n').filter((each) => each !== '')) {
    const [path = '', traits] = line.split(' = ')
    let current = root
    for (const name of path.split(' ')) {
      if (!current.children.has(name)) current.children.set(name, item())
      current = current.children.get(name)!
    }
    current.traits = traits?.split(' ') ?? []
  }
  return root
}
