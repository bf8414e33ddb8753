import { type Entry, format, type Item, isLiteral, item } from '../item.ts'

/** One item for a value that has any of these shapes. */
export function union(shapes: readonly Item[]): Item {
  const members = shapes.flatMap((shape) => {
    const nested = [...shape.children].filter(([name]) => name.startsWith('<'))
    return nested.length > 0 ? [item(shape.traits), ...nested.map(([, each]) => each)] : [shape]
  })
  const traits = new Set(members.flatMap((member) => member.traits.filter((each) => holds(each, member))))
  if (traits.has('boolean') || (traits.has('true') && traits.has('false'))) {
    traits.add('boolean').delete('true')
    traits.delete('false')
  }
  const byText = new Map(members.filter(({ children }) => children.size > 0).map((m) => [format(m), m]))
  const structured = [...byText.keys()].sort().map((text) => byText.get(text)!)
  return item([...traits], structured.length > 1 ? labelled(structured) : structured[0]?.children)

  /** A constraint describes the union only if every member of the same type has it. */
  function holds(trait: string, owner: Item): boolean {
    if (!/^\w+=/.test(trait)) return true
    const type = owner.traits.find((each) => /^(string|number|integer|array)$/.test(each)) ?? ''
    return members.every((member) => !member.traits.includes(type) || member.traits.includes(trait))
  }
}

/** Labels alternatives by their tag, such as `<kind="edit">`, or else by a field that only they have. */
function labelled(alternatives: readonly Item[]): Entry[] {
  const used = new Map<string, number>()
  return alternatives.map((alternative) => {
    const others = alternatives.filter((other) => other !== alternative)
    const fields = [...alternative.children].sort(([a], [b]) => (a < b ? -1 : 1))
    const tag = fields.find(
      ([name, { traits }]) =>
        traits.length > 0 &&
        traits.every(isLiteral) &&
        others.some((other) => other.children.get(name)?.traits.includes(traits[0]!) === false),
    )
    const own = fields.find(([name]) => others.every((other) => !other.children.has(name)))
    const label = (tag ? `${tag[0]}=${tag[1].traits[0]}` : (own?.[0] ?? 'other')).replace(/^\./, '')
    const count = (used.get(label) ?? 0) + 1
    used.set(label, count)
    const type = alternative.traits.filter((trait) => /^(object|array|function)$/.test(trait))
    return [`<${label}${count > 1 ? `#${count}` : ''}>`, item(type, alternative.children)]
  })
}
