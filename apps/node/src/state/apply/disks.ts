import type { Handler, Handlers } from '../applying.ts'

/** Records that an owner has seen or saved a node's disk recovery key. The command never carries the key. */
const diskKey: Handler<{ node: string; name: string; event: 'shown' | 'saved' }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: p.event === 'shown' ? 'settings.disk-key-shown' : 'settings.disk-key-saved',
    target: p.node,
    detail: { name: p.name },
  })
}

export const diskHandlers = {
  'node.diskKey': { apply: diskKey, by: 'person' },
} satisfies Handlers
