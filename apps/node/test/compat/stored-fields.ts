/** Fields that describe the running node or its current sessions, and so differ after a restart or a restore. */
const volatile = new Set(['lastSeenAt', 'presence', 'sessions'])
/** Fields of single procedures that depend on the time, the answering node, its port, its uptime or its background work. */
const volatileOf: Record<string, string[]> = {
  'alarms.list': ['actions', 'remainingMs', 'onDuty', 'standby'],
  'alarms.recipients': ['actions', 'remainingMs', 'reachable', 'onDuty', 'standby'],
  'alarms.timeline': ['times', 'lastAt'],
  'auditForwarding.status': ['backlog', 'failure'],
  'backupTarget.status': ['copying', 'failure', 'nodes'],
  'duty.calendar': ['warnings'],
  'duty.list': ['now', 'warnings'],
  'oidc.get': ['redirectUris'],
  // A channel's last message is recorded with `source`, which nodes no longer send.
  last: ['source'],
  'pagers.mine': ['url'],
  'silences.list': ['remainingMs'],
  'tokens.list': ['state', 'lastBeatAt'],
}
/** Lists without a defined order: a node returns them in the order in which it loaded them. */
const unordered = new Set(['channels'])

const byId = (a: { id?: string }, b: { id?: string }) => String(a.id).localeCompare(String(b.id))

/** A result without its volatile fields and with its unordered lists sorted, at any depth. */
export function storedFields(value: unknown, procedure = ''): unknown {
  if (Array.isArray(value)) return value.map((each) => storedFields(each, procedure))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name]) => !volatile.has(name) && !volatileOf[procedure]?.includes(name))
      .map(([name, field]) => [
        name,
        storedFields(
          unordered.has(name) && Array.isArray(field) ? field.toSorted(byId) : field,
          name === 'last' ? name : procedure,
        ),
      ]),
  )
}
