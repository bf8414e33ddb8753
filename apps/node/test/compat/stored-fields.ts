/** Fields that describe the running node or its current sessions, and so differ after a restart or a restore. */
const volatile = new Set(['lastSeenAt', 'presence', 'sessions'])
/** Lists without a defined order: a node returns them in the order in which it loaded them. */
const unordered = new Set(['channels'])

const byId = (a: { id?: string }, b: { id?: string }) => String(a.id).localeCompare(String(b.id))

/** A result without its volatile fields and with its unordered lists sorted, at any depth. */
export function storedFields(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(storedFields)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name]) => !volatile.has(name))
      .map(([name, field]) => [
        name,
        storedFields(unordered.has(name) && Array.isArray(field) ? field.toSorted(byId) : field),
      ]),
  )
}
