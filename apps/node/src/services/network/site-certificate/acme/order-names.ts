/** Chooses the names of an order, so that an unreachable node does not let the certificate expire on the others. */
import { RetryLater } from './retry-after.ts'

export interface Ordering {
  names: readonly string[]
  /** The names that the installed certificate lacks. */
  omittedNames: readonly string[]
  /** The state of the node to which a name belongs; null: it belongs to none. */
  probe(name: string): Promise<'reachable' | 'unreachable' | null>
  order(names: string[]): Promise<void>
}

/** Tries all names first, because the ACME server may still hold a valid authorization. */
export async function renewNames({ names, omittedNames, probe, order }: Ordering): Promise<void> {
  try {
    await order([...names])
  } catch (error) {
    if (error instanceof RetryLater) throw error
    const states = await Promise.all(names.map(probe))
    const rest = names.filter(
      (name, index) => states[index] !== 'unreachable' && !omittedNames.includes(name),
    )
    if (rest.length === 0 || rest.length === names.length) throw error
    await order(rest)
  }
}

/** Between renewals, names are only added, so a flapping node causes no order loop. @returns whether it ordered */
export async function restoreNames({ names, omittedNames, probe, order }: Ordering): Promise<boolean> {
  const states = await Promise.all(omittedNames.map(probe))
  const absent = omittedNames.filter((_, index) => states[index] !== 'reachable')
  if (absent.length === omittedNames.length) return false
  await order(names.filter((name) => !absent.includes(name)))
  return true
}
