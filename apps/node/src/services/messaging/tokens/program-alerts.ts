import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Part } from '../../../data/part.ts'
import { AlertSet, type Alerts, type Finding, utcValue } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { shortList } from '../../../platform/texts.ts'
import { channelValue } from '../../../state/concealed-names.ts'
import { may } from '../../../state/conversation.ts'
import type { Directory } from '../../../state/directory.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import { reviewFindings, unassignedChannels } from './assignment-alerts.ts'

export const programCheckMs = 5000
/** A short-lived token warns only in the last third of its lifetime, so that a rotation clears the warning. */
const expiryWarningMs = 14 * 86_400_000
const namedUses = 5

interface Options {
  directory: Directory
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now'>
  leads: () => boolean
}

/** On the leader, reports programs that cannot work or soon will not, before a message is lost. */
export function programAlertsPart({ directory, alerts, clock, leads }: Options): Part {
  const raised = new AlertSet(alerts)
  const check = () => raised.replace(leads() ? findings(directory, clock.now()) : [])
  const job = new Job({ name: 'program-alerts', everyMs: programCheckMs, run: check })
  return {
    name: 'program-alerts',
    committed: { channel: () => job.wake() },
    jobs: [job],
  }
}

const findings = (directory: Directory, now: number): Finding[] => [
  ...expiringTokens(directory, now),
  ...blockedBuiltIns(directory),
  ...unassignedChannels(directory),
  ...reviewFindings(directory, now),
]

function* expiringTokens(directory: Directory, now: number): Generator<Finding> {
  for (const [id, { createdAt, expiresAt }] of lastIssuedTokens(directory)) {
    const program = directory.people.get(id)
    const warnAt = expiresAt - Math.min(expiryWarningMs, (expiresAt - createdAt) / 3)
    if (program?.status !== 'active' || now < warnAt) continue
    const { name, pushTo } = program
    const hasExpired = now >= expiresAt
    const at = utcValue(expiresAt)
    const fact = !hasExpired
      ? msg`The token of the program ${name} expires at ${at}.`
      : pushTo === null
        ? msg`The token of the program ${name} expired at ${at}, so its messages and connections are refused.`
        : msg`The token of the program ${name} expired at ${at}, so its outgoing webhook has stopped.`
    yield {
      level: hasExpired ? 'alert' : 'warning',
      code: `token-expiry:${name}`,
      message: joinTexts([
        fact,
        msg`Create a new one with 'holdfast token rotate ${name}', or revoke it if the program is obsolete.`,
      ]),
    }
  }
}

function* blockedBuiltIns({ settings, people, channels }: Directory): Generator<Finding> {
  const isBlocked = (senderId: string | null, channelId: string) => {
    const [sender, channel] = [people.get(senderId ?? ''), channels.get(channelId)]
    if (sender?.status !== 'active') return true
    // A direct conversation is closed by its recipient's suspension, which is no fault of the program.
    return channel === undefined || (channel.kind !== 'direct' && !may('send', channel, sender))
  }
  const config = settings.get('alerts.config')
  const rules = config.rules.filter(
    ({ target }) => target.kind === 'channel' && isBlocked(config.senderId, target.channel),
  )
  const sources = [...channels.values()].filter(({ id, kind, archivedAt }) => {
    if (kind === 'direct' || archivedAt !== null) return false
    const { senderId, steps } = settings.get(`alarms.policy.${id}`)
    return steps.some(({ targets }) => targets.some((target) => isBlocked(senderId, target)))
  })
  const ruleNames = rules.map(({ name }) => name)
  if (rules.length > 0)
    yield blocked(
      'alerts',
      msg`The program "Holdfast alerts" cannot post for these delivery rules: ${shortList(ruleNames, namedUses)}.`,
    )
  if (sources.length > 0)
    yield blocked(
      'alarms',
      msg`The program "Holdfast alarms" cannot post for the escalation steps of these channels: ${shortList(sources.map(channelValue), namedUses)}.`,
    )
}

const blocked = (program: string, fact: NodeText): Finding => ({
  level: 'alert',
  code: `built-in-program:${program}`,
  message: joinTexts([
    fact,
    msg`Resume it if it is suspended. Otherwise save them again, without archived channels.`,
  ]),
})
