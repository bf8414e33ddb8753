/** A new recovery code for an owner who lost the password and the recovery kit; asked for by the machine's root, not by an account. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import type { OwnerCodeInput } from '@holdfast/api/contract/local'
import { findByName } from '@holdfast/api/contract/name-text'
import { inEnglish, joinTexts, msg, personValue } from '@holdfast/api/contract/node-text'
import type { Services } from '@holdfast/api/contract/services'
import type { Authority } from '../../../data/authority.ts'
import { keptFor } from '../../../data/incidents.ts'
import { systemActor } from '../../../state/commands.ts'
import { notRoot, takeProof } from '../../../trust/local-proof.ts'
import { newRecoveryCodes } from '../../../trust/recovery-codes.ts'

type Core = Pick<Authority, 'folder' | 'directory' | 'proposer' | 'incidents' | 'logger'>

/** @throws HoldfastError `not-found` with the names that there are */
export async function newOwnerCode(core: Core, name?: string): Promise<{ owner: string; code: string }> {
  const { directory, proposer, folder, incidents, logger } = core
  const owners = [...directory.people.values()].filter(
    ({ role, status }) => role === 'owner' && status === 'active',
  )
  const owner = name === undefined && owners.length === 1 ? owners[0] : findByName(owners, name ?? '')
  if (owner === undefined)
    throw new HoldfastError(
      'not-found',
      `${name === undefined ? 'There are several owners' : `${name} is not an active owner`}. Specify one of: ${owners.map((each) => each.name).join(', ')}.`,
    )
  const [code] = newRecoveryCodes(1)
  if (code === undefined) throw new HoldfastError('internal', 'The recovery code could not be created.')
  const { nodeName } = folder.identity
  await proposer.propose('audit.used', systemActor, {
    action: 'auth.owner-code-made',
    detail: { owner: owner.name, node: nodeName },
  })
  await proposer.propose('auth.renewRecoveryCodes', systemActor, {
    personId: owner.id,
    codeHashes: [code.hash],
  })
  const message = msg`Someone with access to the machine of ${nodeName} created a new recovery code for the owner ${personValue({ id: owner.id, displayName: owner.name })}.`
  incidents.report({
    level: 'warning',
    code: 'owner-code',
    message: joinTexts([message, msg`If this is unexpected, check who can access that machine.`]),
    keepMs: keptFor.week,
  })
  logger.warn({ owner: owner.name }, inEnglish(message))
  return { owner: owner.name, code: code.code }
}

/** What the API of a running node answers for it. */
export function ownerCodes(core: Core): Pick<Services['local'], 'ownerCode'> {
  return {
    ownerCode: async ({ name, proof }: OwnerCodeInput) => {
      if (!takeProof(core.folder.path, proof)) throw notRoot()
      return await newOwnerCode(core, name)
    },
  }
}
