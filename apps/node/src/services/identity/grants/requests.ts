/** Turns the request of a script into a call of the API. The state machine checks the grant's limits (`apply/grant-scope.ts`). */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { type GrantRequest, isScope, scopeActions, scopeCommands } from '@holdfast/api/contract/grant-scopes'
import type { GrantPurpose } from '@holdfast/api/contract/grants'
import type { Action } from '@holdfast/api/contract/policy'
import type { Directory } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { personIds } from '../people/people.ts'

/** @throws HoldfastError `bad-request` when the request is of the wrong kind for the grant */
export function demandMatchingRequest(purpose: GrantPurpose, request: GrantRequest | undefined): void {
  if (!isScope(purpose)) {
    if (request === undefined) return
    throw new HoldfastError(
      'bad-request',
      'This grant covers one fixed call and does not accept a request. Run: holdfast grant use --code-file FILE',
    )
  }
  const actions = scopeActions[purpose.action]
  if (request !== undefined && actions.includes(request.action)) return
  throw new HoldfastError(
    'bad-request',
    `This grant needs a request for ${actions.join(' or ')}. Run: ${scopeCommands[purpose.action].join(', or: ')}`,
  )
}

/** @throws HoldfastError `not-found` */
export function requestedCall(
  { action, input }: GrantRequest,
  directory: Directory,
): { action: Action; input: unknown } {
  switch (action) {
    case 'settings.update':
      return { action, input: { ...input, version: facilitySettings(directory).version } }
    case 'people.add':
      return { action, input }
    case 'people.setRole':
      return { action, input: { id: personIds(directory, [input.person])[0], role: input.role } }
    case 'channels.update': {
      const { channel, ...retention } = input
      return { action, input: { id: channelId(directory, channel), ...retention } }
    }
  }
}

function channelId(directory: Directory, reference: string): string {
  const channel = directory.findChannel(reference)
  if (channel === undefined) throw new HoldfastError('not-found', `There is no channel ${reference}.`)
  return channel.id
}
