/** Finds the changes that break a program written against an earlier interface. */
import { type Item, isLiteral } from './item.ts'

/** A program sends inputs, so they may only widen. It reads outputs, so they keep their fields and types. */
type Direction = 'input' | 'output'

interface Place {
  path: string
  direction: Direction
}

/** One sentence per removal or narrowing. */
export function findBreaks(before: Item, now: Item): string[] {
  return [...new Set(childBreaks(before, now, { path: '', direction: 'input' }))]
}

function enter({ path, direction }: Place, name: string): Place {
  const below = `${path} ${name}`.trimStart()
  if (name === 'input' || name === 'output') return { path: below, direction: name }
  // Arguments flow against the function that takes them. Those of commands and of Python are inputs already.
  const isArgument = /^\(\d+\)$/.test(name) && / output\b/.test(path)
  if (isArgument) return { path: below, direction: direction === 'input' ? 'output' : 'input' }
  return { path: below, direction }
}

function itemBreaks(before: Item, now: Item, place: Place): string[] {
  const changes = place.direction === 'input' ? inputChanges : outputChanges
  const own = changes(before.traits, now.traits, place.path).map((change) => `${place.path} ${change}.`)
  // Programs pass on instances of the SDK's classes; they do not implement them.
  if (place.direction === 'input' && before.traits.includes('instance')) return own
  const hasAlternatives = [...before.children.keys(), ...now.children.keys()].some(isAlternative)
  return [...own, ...(hasAlternatives ? alternativeBreaks : childBreaks)(before, now, place)]
}

function childBreaks(before: Item, now: Item, place: Place): string[] {
  const found = [...before.children].flatMap(([name, child]) => {
    const below = enter(place, name)
    const match = now.children.get(name)
    return match ? itemBreaks(child, match, below) : [`${below.path} was removed.`]
  })
  for (const [name, child] of now.children) {
    const below = enter(place, name)
    if (before.children.has(name) || below.direction !== 'input' || child.traits.includes('optional'))
      continue
    // A field of an object that was not accepted before concerns no existing program.
    const isField = name.startsWith('.') && before.traits.includes('object')
    if (isField || /^(\(\d+\)|-.+|input)$/.test(name)) found.push(`${below.path} is new and required.`)
  }
  return found
}

const isAlternative = (name: string): boolean => name.startsWith('<')

function alternativesOf(union: Item): [string, Item][] {
  const alternatives = [...union.children].filter(([name]) => isAlternative(name))
  return alternatives.length > 0 ? alternatives : [['', union]]
}

/** Every earlier alternative needs a compatible successor. */
function alternativeBreaks(before: Item, now: Item, place: Place): string[] {
  const [earlier, later] = [alternativesOf(before), alternativesOf(now)]
  const between = (label: string, a: Item, b: Item) =>
    childBreaks(a, b, { ...place, path: `${place.path} ${label}`.trimEnd() })
  const fewest = (lists: string[][]) => lists.toSorted((a, b) => a.length - b.length)[0] ?? []
  const found = earlier.flatMap(([label, a]) => {
    const closest = fewest(later.map(([, b]) => between(label, a, b)))
    const same = now.children.get(label)
    if (closest.length === 0) return []
    if (same) return between(label, a, same)
    return label.includes('=') ? [`${place.path} ${label} was removed.`] : closest
  })
  // A new tagged alternative is a new enum value; a new flag may print a new kind of line, and a new event
  // of the SDK has its own payload. Any other new alternative reaches programs that expect an earlier shape.
  if (place.direction === 'input' || /--json output$|^sdk .* \(\d+\)$/.test(place.path)) return found
  const untagged = later.filter(([label]) => !label.includes('='))
  return [...found, ...untagged.flatMap(([, b]) => fewest(earlier.map(([label, a]) => between(label, a, b))))]
}

/** The types to which each constraint applies. */
const constrained: Record<string, string[]> = {
  min: ['number', 'integer'],
  max: ['number', 'integer'],
  above: ['number', 'integer'],
  below: ['number', 'integer'],
  multipleOf: ['number', 'integer'],
  minLength: ['string'],
  maxLength: ['string'],
  pattern: ['string'],
  minItems: ['array'],
  maxItems: ['array'],
}

const constraintName = (trait: string): string | undefined => /^(\w+)=/.exec(trait)?.[1]

const valuesOf = (traits: string[]): string[] =>
  traits.filter((trait) => !/^(optional|strict|instance)$/.test(trait) && !constraintName(trait))

function typeOf(value: string): string {
  if (!isLiteral(value)) return value === 'integer' ? 'number' : value
  return value.startsWith('"') ? 'string' : /\d/.test(value) ? 'number' : 'boolean'
}

const covers = (values: string[], value: string): boolean =>
  [value, typeOf(value), 'any', ...(/^-?\d+$/.test(value) ? ['integer'] : [])].some((each) =>
    values.includes(each),
  )

const lossOf: Record<string, string> = {
  unattended: 'now needs re-authentication',
  'no-value': 'now needs a value',
  'no-subcommand': 'now needs a subcommand',
}

function inputChanges(before: string[], now: string[], path: string): string[] {
  const lost = valuesOf(before).filter((value) => !covers(valuesOf(now), value))
  const verb = path.startsWith('access ') ? 'is no longer allowed for' : 'no longer accepts'
  return [
    ...lost.map((value) => lossOf[value] ?? `${verb} ${value}`),
    ...(before.includes('optional') && !now.includes('optional') ? ['became required'] : []),
    ...(now.includes('strict') && !before.includes('strict') ? ['now refuses unknown fields'] : []),
    ...now.flatMap((trait) => tightening(before, trait) ?? []),
  ]
}

function tightening(before: string[], trait: string): string | null {
  const name = constraintName(trait)
  if (name === undefined || before.includes(trait)) return null
  const boundOf = (constraint: string) => Number(constraint.slice(name.length + 1))
  const earlier = before.find((each) => constraintName(each) === name)
  if (earlier === undefined)
    return constrained[name]?.some((type) => before.includes(type)) ? `has the new constraint ${trait}` : null
  if (/^(max|below)/.test(name))
    return boundOf(trait) < boundOf(earlier) ? `was lowered from ${earlier} to ${trait}` : null
  if (/^(min|above)/.test(name))
    return boundOf(trait) > boundOf(earlier) ? `was raised from ${earlier} to ${trait}` : null
  return `changed from ${earlier} to ${trait}`
}

function outputChanges(before: string[], now: string[]): string[] {
  const [earlier, later] = [valuesOf(before), valuesOf(now)]
  if (earlier.includes('any')) return []
  const added = later.filter((value) => !earlier.map(typeOf).includes(typeOf(value)))
  const isRetyped = added.some((value) => value !== 'null') || (later.join() === 'null' && earlier.length > 1)
  // A value that disappears was usually renamed, and programs compare against it.
  const lost = isRetyped ? [] : earlier.filter((value) => isLiteral(value) && !covers(later, value))
  return [
    ...(now.includes('optional') && !before.includes('optional') ? ['became optional'] : []),
    ...(isRetyped ? [`changed type from ${earlier.join('|')} to ${later.join('|')}`] : []),
    ...(!isRetyped && added.includes('null') ? ['became nullable'] : []),
    ...lost.map((value) => `no longer has the value ${value}`),
  ]
}
