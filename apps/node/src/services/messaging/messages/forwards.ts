/** What a node checks and adds before it proposes or queues a forward. The state machine then makes the quote. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { type ForwardRef, parseForward } from '@holdfast/api/contract/forwarding'
import { msg } from '@holdfast/api/contract/node-text'
import { alarmFields } from '@holdfast/api/contract/operations'
import { coreSupports } from '../../../state/feature-gates.ts'
import type { Operation } from '../../../state/operations/codec.ts'
import { dataWith, type MessageSource, readOriginal } from '../../../state/references/forward-quote.ts'

/**
 * Adds the quote as this node knows it, so that a disconnected site shows a queued forward as one. The text and the files stay as they
 * were sent, because the sender's device may sign them.
 * @throws HoldfastError
 */
export function preparedForward(source: MessageSource, operation: Operation): Operation {
  if (operation.data?.forward === undefined) return operation
  const { forward, ...data } = operation.data
  // The original's correction would change an alarm's text without a new acknowledgement.
  if (Object.keys(alarmFields).some((field) => field in data))
    throw new HoldfastError('bad-request', msg`A forward cannot be an alarm or an all-clear.`)
  if (!coreSupports(source.directory, 'forwards')) {
    if (parseForward(operation.body) === null)
      throw new HoldfastError('conflict', msg`Messages can be forwarded once every core node is updated.`)
    return { ...operation, data: Object.keys(data).length === 0 ? undefined : data }
  }
  const person = source.directory.peopleByNo.get(operation.personNo)
  // A node may lag behind the client, and an edge node lacks old and queued messages.
  const original = person && readOriginal(source, forward as ForwardRef, person)
  return original ? { ...operation, data: dataWith(operation.data, original) } : operation
}
