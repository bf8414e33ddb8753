import { certainTime } from '../agreed-time.ts'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { beingReplaced, type CaChange } from '../ca-change.ts'
import { storeSetting } from '../store-setting.ts'

const maxPemCharacters = 8000
const idPattern = /^[\da-f]{64}$/

/** What has passed for sure: a clock that is ahead ends nothing. */
const nowOf = ({ directory, at }: Applying) => certainTime(directory) ?? at

/** What is sure lags behind by the time that the node was off, until somebody confirms its clock: that must not shorten an overlap. */
const endOf = (applying: Applying, lifeMs: number) =>
  lifeMs === 0 ? nowOf(applying) : Math.max(nowOf(applying), applying.at) + lifeMs

interface ReplacePayload extends Omit<CaChange, 'endsAt' | 'formerDomain'> {
  domain: string
  fingerprint: string
  lifeMs: number
}

const replace: Handler<ReplacePayload> = (applying, p, actor) => {
  const { certificate, bridge, former, domain } = p
  const isText = (text: unknown) => typeof text === 'string' && text !== '' && text.length <= maxPemCharacters
  if (![certificate, bridge, former, domain].every(isText) || !isLife(p.lifeMs))
    refuse('bad-request', 'A new CA needs its certificates, a domain and an overlap in ms.')
  const now = nowOf(applying)
  if ((applying.directory.settings.get('ca')?.endsAt ?? 0) > now) throw beingReplaced()
  const formerDomain = applying.directory.settings.get('domain')
  const endsAt = endOf(applying, p.lifeMs)
  storeSetting(applying, 'ca', { certificate, bridge, former, formerDomain, endsAt })
  storeSetting(applying, 'domain', domain)
  applying.audit(actor, {
    action: 'facility.ca-replaced',
    target: 'ca',
    detail: { fingerprint: p.fingerprint, domain, formerDomain, endsAt },
  })
}

const end: Handler<{ lifeMs: number }> = (applying, p, actor) => {
  const current = applying.directory.settings.get('ca')
  const now = nowOf(applying)
  if (current === null || current.endsAt <= now) return refuse('conflict', 'No CA is being replaced.')
  if (!isLife(p.lifeMs)) refuse('bad-request', 'The overlap must be a duration in ms.')
  const endsAt = endOf(applying, p.lifeMs)
  storeSetting(applying, 'ca', { ...current, endsAt })
  applying.audit(actor, {
    action: 'facility.ca-overlap-changed',
    target: 'ca',
    detail: { before: current.endsAt, endsAt },
  })
}

const isLife = (ms: unknown) => Number.isSafeInteger(ms) && (ms as number) >= 0

/** A browser has shown that it trusts a CA; nothing that an audit needs. */
const trusted: Handler<{ session: string; ca: string }> = (applying, p) => {
  if (!applying.directory.sessions.has(p.session)) refuse('not-found', 'This session has ended.')
  if (typeof p.ca !== 'string' || !idPattern.test(p.ca))
    refuse('bad-request', 'A CA id must be the SHA-256 of its key in hex.')
  applying.run('UPDATE session SET trusts = ? WHERE id = ?', p.ca, p.session)
  applying.changed('session', p.session)
}

export const caHandlers = {
  'ca.replace': { apply: replace, by: 'person' },
  'ca.end': { apply: end, by: 'person' },
  'ca.trusted': { apply: trusted, by: 'node' },
} satisfies Handlers
