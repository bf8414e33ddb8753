import type { Parts } from '../../../data/part.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { restoredFrom } from '../../../state/timelines.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { askCopy } from './ask-copy.ts'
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
    // A question would make the live node report a drill as its clone.
    ask: async (...question) => (isRestoreDrill(core.directory) ? null : await askCopy(...question)),
    ...fate,
  })
}
