import type { Parts } from '../../../data/part.ts'
import { restoredFrom } from '../../../state/branches.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { Copies, type CopiesOptions } from './copies.ts'

/** @param fate what becomes of this node when there is another copy of it */
export function copiesPart(
  { core, httpsPort, parts }: Pick<CopiesOptions, 'core' | 'httpsPort'> & { parts: Pick<Parts, 'tell'> },
  fate: Pick<CopiesOptions, 'renew' | 'leave' | 'place'>,
): Copies {
  const { folder, db } = core
  return new Copies({
    core,
    httpsPort,
    keys: () => (folder.trust.authority.key ? keptAuthorities(folder.path).map(({ key }) => key) : []),
    restoredFrom: restoredFrom(db, folder.identity.nodeId),
    announce: (isAnnounced) => void parts.tell('givesWay', !isAnnounced),
    ...fate,
  })
}
