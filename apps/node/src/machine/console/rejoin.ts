import { closeSync, constants, openSync } from 'node:fs'
import { syncFolder } from '../../platform/files.ts'
import { renewalRequest } from '../paths.ts'
import type { RunTool } from '../tools.ts'
import type { Dialogue } from './dialogue.ts'

const word = 'REJOIN'

/** Restarts the node as a new one that keeps its data for the facility (`data/previous-node.ts`). */
export async function setUpAgain(
  { dataDir, run }: { dataDir: string; run: RunTool },
  { ask, tell }: Pick<Dialogue, 'ask' | 'tell'>,
): Promise<void> {
  const typed = await ask(
    [
      'Use this after the cluster was recovered without this node, or before you\nrestore a backup on this machine. It cannot be undone.',
      'The node leaves its facility and shows a set-up code. If you then add it to\nthe same facility, or restore a backup of it, lost suspensions and revocations\nare applied again. A cluster also returns lost messages to their senders.',
      `Type ${word} to continue, or press Enter to cancel`,
    ].join('\n'),
  )
  if (typed !== word) return
  // The folder belongs to the node's user, who must not make root write through a symbolic link.
  const { O_CREAT, O_WRONLY, O_NOFOLLOW, O_NONBLOCK } = constants
  closeSync(openSync(renewalRequest(dataDir), O_CREAT | O_WRONLY | O_NOFOLLOW | O_NONBLOCK, 0o600))
  await syncFolder(dataDir)
  await run('systemctl', ['--no-block', 'restart', 'holdfast.service'])
  await tell('The node is restarting. Add it to the cluster with its new set-up code.')
}
