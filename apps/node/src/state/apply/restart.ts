import type { PowerAction } from '@holdfast/api/contract/machine'
import type { Handler, Handlers } from '../applying.ts'

/** Changes no state: it only records the request. */
const restart: Handler<{ node: string; name: string; force: boolean }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: 'settings.node-restarted',
    target: p.node,
    detail: { name: p.name, force: p.force },
  })
}

/** Records a request to reboot or shut down the node's machine. */
const power: Handler<{ node: string; name: string; action: PowerAction }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: p.action === 'reboot' ? 'settings.node-rebooted' : 'settings.node-shut-down',
    target: p.node,
    detail: { name: p.name },
  })
}

export const restartHandlers = {
  'node.power': { apply: power, by: 'person' },
  'node.restart': { apply: restart, by: 'person' },
} satisfies Handlers
