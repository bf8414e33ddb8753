/** The common form of the random operations. */

import type { Entry } from '@holdfast/api/contract/frames'
import { eventually } from '../../harness.ts'
import { nextId, type RawClient } from '../../raw-client.ts'
import { type Facility, staff } from './facility.ts'
import type { Channel } from './model.ts'

/**
 * Chooses its arguments from the model, calls the product and updates the model.
 * @returns a line for the history; null if no arguments fit
 */
export type Operation = (facility: Facility) => Promise<string | null>

export function choose<T>({ random }: Facility, items: Iterable<T>): T | undefined {
  const all = [...items]
  return all.length === 0 ? undefined : random.pick(all)
}

export const namedChannels = ({ model }: Facility): Channel[] =>
  [...model.channels.values()].filter(({ kind }) => kind !== 'direct')

const refusals = [
  'forbidden',
  'conflict',
  'not-member',
  'not-found',
  'bad-request',
  'session-ended',
  'unauthenticated',
]

/** @returns null if the product refuses the call. Other failures are thrown. */
export async function unlessRefused<T>(call: Promise<T>): Promise<{ result: T } | null> {
  try {
    return { result: await call }
  } catch (error) {
    if (refusals.includes((error as { code?: string }).code ?? '')) return null
    throw error
  }
}

/** Up to `count` different items. */
export function sample<T>({ random }: Facility, items: readonly T[], count: number): T[] {
  return [...random.deal(items).take(Math.min(count, items.length))]
}

/** @returns whether the node stored or queued the operation */
export async function perform(
  f: Facility,
  client: RawClient,
  channel: string,
  fields: object,
): Promise<boolean> {
  const frame = { id: nextId(), channel: f.id(channel), ...fields }
  const reply = () => client.frames.find((each) => 'id' in each && each.id === frame.id)
  client.send(frame)
  return (await eventually(`a reply to ${JSON.stringify(frame)}`, async () => reply())).t !== 'error'
}

export async function performAs(
  f: Facility,
  name: string,
  channel: string,
  fields: object,
): Promise<boolean> {
  const client = await f.core.raw()
  await client.authenticate(f.tokenOf(name))
  return perform(f, client, channel, fields).finally(() => client.terminate())
}

/** Records a violation if the product and the model disagree. @returns the line for the history */
export function judge(f: Facility, line: string, isAllowed: boolean, isDone: boolean): string {
  if (isAllowed !== isDone) f.violations.push(`${isDone ? 'not refused' : 'refused'}: ${line}`)
  return isDone ? line : `${line}: refused`
}

/** Runs a change as the owner watches the channel. @returns the entries that it added there */
export async function entriesAddedBy(
  f: Facility,
  channel: string,
  change: () => Promise<unknown>,
): Promise<Entry[]> {
  const page = (after?: number) => f.as(staff.owner).messages.page.query({ channel: f.id(channel), after })
  const { head } = await page()
  await change()
  return (await page(head)).entries
}
