/** What the state knows of the rotation of the authority between the nodes. */
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { type Rotation, type RotationEvent, rotationTransitions, stateIn } from '../rotation.ts'
import { storeSetting } from '../store-setting.ts'

const idPattern = /^[\da-f]{64}$/

/** The states of the members of today. */
const memberStates = ({ directory }: Applying, rotation: Pick<Rotation, 'nodes'>) =>
  [...directory.nodes.keys()].map((id) => stateIn(rotation, id))

const begin: Handler<{ id: string; urgent: boolean }> = (applying, p, actor) => {
  if (typeof p.id !== 'string' || !idPattern.test(p.id))
    refuse('bad-request', 'A CA id must be the SHA-256 of its key in hex.')
  const current = applying.directory.settings.get('interconnect')
  // Its key may be lost with the node that made it; once somebody has it, it goes on.
  if (current?.state === 'running' && memberStates(applying, current).some((state) => state !== 'waiting'))
    refuse('conflict', 'The cluster CA is already being rotated.')
  storeSetting(applying, 'interconnect', {
    id: p.id,
    no: (current?.no ?? 0) + 1,
    urgent: p.urgent === true,
    startedAt: applying.at,
    state: 'running',
    nodes: {},
  })
  applying.audit(actor, {
    action: 'cluster.authority-begun',
    target: 'nodes',
    detail: { authority: p.id, urgent: p.urgent === true },
  })
}

const step: Handler<{ id: string; node: string; event: RotationEvent }> = (applying, p) => {
  const rotation = current(applying, p.id)
  if (!applying.directory.nodes.has(p.node)) refuse('not-found', 'This node is not a member of the cluster.')
  const events = rotationTransitions[stateIn(rotation, p.node)]
  const state = Object.hasOwn(events, p.event) ? events[p.event] : null
  if (state === null)
    return refuse('conflict', `Event '${p.event}' is not valid in state ${stateIn(rotation, p.node)}.`)
  // One at a time, and only when nobody shows a certificate of the old authority any more.
  if (
    p.event === 'ask' &&
    memberStates(applying, rotation).some((each) => each === 'waiting' || each === 'asked')
  )
    refuse('conflict', 'Another node must complete its rotation step first.')
  storeSetting(applying, 'interconnect', {
    ...rotation,
    nodes: { ...rotation.nodes, [p.node]: state },
  })
}

/** Absent nodes are not waited for any more. */
const hurry: Handler<{ id: string }> = (applying, p) => {
  storeSetting(applying, 'interconnect', { ...current(applying, p.id), urgent: true })
}

const end: Handler<{ id: string }> = (applying, p, actor) => {
  const rotation = current(applying, p.id)
  if (rotation.state === 'done') return
  const open = memberStates(applying, rotation).some((state) => state !== 'switched' && state !== 'away')
  if (open) refuse('conflict', 'Not every node has the new cluster CA yet.')
  storeSetting(applying, 'interconnect', { ...rotation, state: 'done' })
  const { nodes } = applying.directory
  const away = [...nodes.values()].filter(({ id }) => stateIn(rotation, id) === 'away')
  applying.audit(actor, {
    action: 'cluster.authority-replaced',
    target: 'nodes',
    detail: { authority: p.id, away: away.map(({ name }) => name).join(', ') },
  })
}

function current(applying: Applying, id: string): Rotation {
  const rotation = applying.directory.settings.get('interconnect')
  if (rotation === null || rotation.id !== id)
    return refuse('conflict', 'This cluster CA has since been replaced.')
  return rotation
}

export const rotationHandlers = {
  'interconnect.begin': { apply: begin, by: 'node' },
  'interconnect.step': { apply: step, by: 'node' },
  'interconnect.hurry': { apply: hurry, by: 'node' },
  'interconnect.end': { apply: end, by: 'node' },
} satisfies Handlers
