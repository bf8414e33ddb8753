/** Steps that connect the equipment, the pagers, the guide and the alerts. */
import { alertRuleDefaults } from '@holdfast/api/contract/alerts'
import { newId, randomToken } from '../../platform/random.ts'
import {
  credentialHash,
  newPagerPassword,
  thumbprintOf,
} from '../../services/alarms/pagers/pager-credential.ts'
import { alertSenderName } from '../../state/built-in-programs.ts'
import { hashToken, newProgramToken } from '../../trust/tokens.ts'
import { type Equipment, equipment } from '../equipment.ts'
import { guide, ownerName, pagerOwners } from '../facility.ts'
import type { History, Step } from './history.ts'
import { deciderOf } from './people-history.ts'

const heartbeatMs = 10 * 60_000

/** The tokens of programs and the passwords of pagers, by account name. */
export type Secrets = Record<string, string>

/** @param secrets receives the new credentials */
export function connectionSteps(at: number, secrets: Secrets): Step[] {
  return [
    ...equipment.map((source) => (history: History) => connect(history, source, secrets)),
    ...pagerOwners.map((name) => (history: History) => addPager(history, name, secrets)),
    (history: History) =>
      history.control('token.create', ownerName, {
        ...program(history, guide, secrets),
        can: ['read', 'post'],
      }),
    deliverAlerts,
  ].map((apply) => ({ at, apply }))
}

/** Nothing rings, because the alerts describe the visitor's computer. */
async function deliverAlerts(history: History): Promise<void> {
  const now = history.clock.now()
  const target = { kind: 'channel', channel: history.channel('maintenance').id } as const
  await history.control('alert.saveRule', ownerName, {
    version: 0,
    rule: { ...alertRuleDefaults, id: newId('ar', now), name: 'Technical staff', target },
    isNew: true,
    newSender: { id: newId('p', now), name: alertSenderName },
  })
  await history.control('alert.setDefault', ownerName, { isOn: false })
}

function program(
  history: History,
  { name, displayName, channel }: Pick<Equipment, 'name' | 'displayName' | 'channel'>,
  secrets: Secrets,
) {
  const { token, hash } = newProgramToken()
  const now = history.clock.now()
  secrets[name] = token
  return {
    ...{ id: newId('p', now), name, displayName, networks: [] },
    channels: [history.channel(channel).id],
    token: { id: newId('t', now), hash, lifeMs: null },
  }
}

async function connect(history: History, source: Equipment, secrets: Secrets): Promise<void> {
  const fields = program(history, source, secrets)
  await history.control('token.createWithHeartbeat', ownerName, {
    ...fields,
    can: ['post'],
    expectEveryMs: heartbeatMs,
  })
  const { rules, presets = [] } = source
  await history.control('source.setRules', ownerName, { program: fields.id, rules, presets })
}

async function addPager(history: History, name: string, secrets: Secrets): Promise<void> {
  const id = newId('d', history.clock.now())
  const password = newPagerPassword()
  const credential = credentialHash(name, password)
  const [firstName] = history.person(name).displayName.split(' ')
  const session = newId('s', history.clock.now())
  await history.control('session.create', name, {
    id: session,
    personId: history.person(name).id,
    tokenHash: hashToken(randomToken()),
    deviceId: null,
    userAgent: 'Holdfast demo',
    remote: history.actor(name).remote,
    expiresAt: history.clock.now() + 3_600_000,
  })
  await history.control('pager.add', name, {
    id,
    name: `${firstName}’s pager`,
    thumbprint: thumbprintOf(credential),
    credentialHash: credential,
    isApproved: false,
    session,
  })
  await history.control('session.end', name, { id: session, reason: 'signed out' })
  await history.control('device.approve', deciderOf(name, 'elin'), { id, certificate: null })
  secrets[name] = password
}
