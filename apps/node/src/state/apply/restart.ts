import type { Handler, Handlers } from '../applying.ts'

/** Changes no state: it only records the request. */
const restart: Handler<{ node: string; name: string; force: boolean }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: 'settings.node-restarted',
    target: p.node,
    detail: { name: p.name, force: p.force },
  })
}

export const restartHandlers = {
  'node.restart': { apply: restart, by: 'person', since: '0.3.0' },
} satisfies Handlers
