/** A second copy of a node: what was found and decided, and a copy that becomes a node of its own. */
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { beginTimeline } from '../timelines.ts'
import { type NewNode, takeOver } from './take-over.ts'

const noted: Handler<{ action: 'found' | 'kept'; address: string }> = (applying, p, actor) => {
  if (p.action !== 'found' && p.action !== 'kept') refuse('bad-request', 'There is nothing to record.')
  applying.audit(actor, { action: `copy.${p.action}`, target: 'node', detail: { address: p.address } })
}

/** The copy is a node of its own from here on, with the state that both had and what it has stored since. */
const renewed: Handler<{ node: NewNode; by: string }> = (applying, p, actor) => {
  // Done before a start that was cut off.
  if (applying.directory.nodes.has(p.node.id)) return
  const { removed, sessions } = takeOver(applying, p.node)
  beginTimeline(applying.db, { id: p.node.id, at: applying.at })
  applying.changed('branch', p.node.id)
  applying.audit(actor, {
    action: 'copy.renewed',
    target: p.node.id,
    detail: { by: p.by, copyOf: removed.map(({ id }) => id).join(', '), sessionsEnded: sessions },
  })
}

export const copyHandlers = {
  'copy.noted': { apply: noted, by: 'node' },
  'copy.renewed': { apply: renewed, by: 'node' },
} satisfies Handlers
