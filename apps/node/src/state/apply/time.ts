import { type Handler, type Handlers, refuse } from '../applying.ts'
import { restamp } from '../restamp.ts'
import { storeSetting } from '../store-setting.ts'

/** A state that is ahead by less comes right by itself. */
const aheadMs = 5 * 60_000

const mustBeTime = (...times: number[]): void => {
  if (!times.every((ms) => Number.isSafeInteger(ms) && ms >= 0))
    refuse('bad-request', 'The time must be a whole number of ms.')
}

/** A node says what its clocks say; proposed by a timer, so not worth an event. */
const tell: Handler<{ node: string; now: number; certain: number }> = (applying, p) => {
  const { directory } = applying
  if (!directory.nodes.has(p.node)) refuse('not-found', 'This node is not a member of the cluster.')
  mustBeTime(p.now, p.certain)
  const told = Object.entries(directory.settings.get('time') ?? {})
  const members = Object.fromEntries(told.filter(([id]) => directory.nodes.has(id)))
  storeSetting(applying, 'time', { ...members, [p.node]: { now: p.now, certain: p.certain } })
}

/** A person says that it is `at`. What was stamped later, because a clock was ahead, goes back to it. */
const confirm: Handler<{ at: number }> = (applying, p, actor) => {
  mustBeTime(p.at)
  const before = applying.at
  const entries = before > p.at + aheadMs ? restamp(applying, p.at) : null
  if (entries !== null) applying.at = p.at
  const told = Object.fromEntries(
    [...applying.directory.nodes.keys()].map((id) => [id, { now: p.at, certain: p.at }]),
  )
  storeSetting(applying, 'time', told)
  storeSetting(applying, 'time.confirmed', { at: p.at })
  applying.audit(actor, {
    action: entries === null ? 'time.confirmed' : 'time.set-back',
    target: 'time',
    detail: { at: p.at, before, ...(entries === null ? {} : { entries }) },
  })
}

export const timeHandlers = {
  'time.tell': { apply: tell, by: 'node' },
  'time.confirm': { apply: confirm, by: 'node' },
} satisfies Handlers
