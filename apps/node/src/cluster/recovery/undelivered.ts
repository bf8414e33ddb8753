import { msg } from '@holdfast/api/contract/node-text'
import type { Authority } from '../../data/authority.ts'
import { keptFor } from '../../data/incidents.ts'
import { readLeftMessages, removeLeftMessages } from '../../data/left-messages.ts'
import { fileSteps } from '../../peer/file-steps.ts'
import { undeliveredRows } from '../../state/apply/undelivered.ts'
import { systemActor } from '../../state/commands.ts'

/** Returns the messages that were in this node's previous state, but are not in the current one, to their senders as undelivered. */
export async function storeUndeliveredMessages({ folder, proposer, incidents }: Authority): Promise<void> {
  const left = readLeftMessages(folder.path)
  if (left.length === 0) return
  const node = folder.identity.nodeName
  for (let from = 0; from < left.length; from += undeliveredRows)
    await proposer.propose('message.setAside', systemActor, {
      node,
      messages: left.slice(from, from + undeliveredRows),
    })
  await removeLeftMessages(folder.path, fileSteps)
  incidents.report({
    level: 'warning',
    code: 'set-aside',
    message: msg`${left.length} messages that ${node} had acknowledged are undelivered, because the facility continued without them. Their senders are asked whether to post them again.`,
    keepMs: keptFor.week,
  })
}
