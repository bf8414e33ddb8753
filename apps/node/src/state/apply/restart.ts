import type { PowerAction } from '@holdfast/api/contract/machine'
import type { Handler, Handlers } from '../applying.ts'

interface Request {
  node: string
  name: string
  /** In ms since 1970. Present if the event had to wait for a quorum. */
  requestedAt?: number
}

/** Changes no state: it only records the request. */
const restart: Handler<Request & { force: boolean }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: 'settings.node-restarted',
    target: p.node,
    detail: { name: p.name, force: p.force, requestedAt: p.requestedAt },
  })
}

/** Records a request to reboot or shut down the node's machine. */
const power: Handler<Request & { action: PowerAction }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: p.action === 'reboot' ? 'settings.node-rebooted' : 'settings.node-shut-down',
    target: p.node,
    detail: { name: p.name, requestedAt: p.requestedAt },
  })
}

export const restartHandlers = {
  'node.power': { apply: power, by: 'person' },
  'node.restart': { apply: restart, by: 'person' },
} satisfies Handlers
