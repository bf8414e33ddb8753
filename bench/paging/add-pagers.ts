import { newId } from '../../apps/node/src/platform/random.ts'
import {
  credentialHash,
  newPagerPassword,
  thumbprintOf,
  topicOf,
} from '../../apps/node/src/services/alarms/pagers/pager-credential.ts'
import { hashToken } from '../../apps/node/src/trust/tokens.ts'
import type { Member } from '../driver/plan.ts'
import type { Listener } from '../fanout/crowd-plan.ts'
import { commandText, withStoppedNode } from '../lib/stopped-node.ts'

/** Gives each member of a stopped node an approved pager. */
export function addPagers(dataDirectory: string, members: Member[]): Listener[] {
  return withStoppedNode(dataDirectory, ({ directory }, apply) =>
    members.map(({ name, secret }) => {
      const session = directory.sessionsByHash.get(hashToken(secret))!
      const password = newPagerPassword()
      const credential = credentialHash(name, password)
      const thumbprint = thumbprintOf(credential)
      const pager = {
        id: newId('d'),
        name: 'Phone',
        thumbprint,
        credentialHash: credential,
        isApproved: true,
      }
      const actor = { id: session.personId, name, remote: '' }
      apply([commandText('pager.add', actor, { ...pager, session: session.id })])
      return { name, secret: password, topic: topicOf(thumbprint) }
    }),
  )
}
