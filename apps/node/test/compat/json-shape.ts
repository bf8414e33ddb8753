const typeOf = (value: unknown): string => (Array.isArray(value) ? 'array' : typeof value)

/**
 * The fields of `before` that `after` lacks or has with another type. Values are ignored, and so are null and empty nested
 * lists, because they depend on the moment. A field of a list's elements may be in any element.
 */
export function lostFields(before: unknown, after: unknown, path = '$'): string[] {
  return lostAmong([before], [after], path)
}

function lostAmong(before: unknown[], after: unknown[], path: string): string[] {
  if (after.length === 0) return [`${path} is missing`]
  const [old, now] = [before, after].map((values) => values.filter((value) => value !== null)) as [
    unknown[],
    unknown[],
  ]
  if (old.length === 0 || now.length === 0) return []
  const types = new Set(now.map(typeOf))
  const changed = old.map(typeOf).find((type) => !types.has(type))
  if (changed !== undefined) return [`${path} was ${changed} and is ${[...types].join(' or ')}`]
  const [oldItems, newItems] = [elementsOf(old), elementsOf(now)]
  const inElements =
    oldItems.length > 0 && newItems.length > 0 ? lostAmong(oldItems, newItems, `${path}[]`) : []
  const names = new Set(objectsOf(old).flatMap(Object.keys))
  const inFields = [...names].flatMap((name) =>
    lostAmong(fieldOf(old, name), fieldOf(now, name), `${path}.${name}`),
  )
  return [...inElements, ...inFields]
}

const elementsOf = (values: unknown[]): unknown[] => values.filter(Array.isArray).flat()
const objectsOf = (values: unknown[]) =>
  values.filter((value) => typeOf(value) === 'object') as Record<string, unknown>[]
const fieldOf = (values: unknown[], name: string): unknown[] =>
  objectsOf(values).flatMap((object) => (name in object ? [object[name]] : []))
