import { joinTexts, msg, type NodeText, personValue } from '@holdfast/api/contract/node-text'
import { mayOwn } from '@holdfast/api/contract/ownership'
import type { Part } from '../../../data/part.ts'
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { shortList } from '../../../platform/texts.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { needsOwner, ownerOf, type Resource, resourcesOf } from '../../../state/ownership.ts'

export const ownershipCheckMs = 5000
const namedResources = 5

interface Options {
  directory: Directory
  alerts: Pick<Alerts, 'raise' | 'clear'>
  leads: () => boolean
}

/** On the leader, keeps 1 alert open for each person whose resources need a new owner. */
export function ownershipAlertsPart({ directory, alerts, leads }: Options): Part {
  const raised = new AlertSet(alerts)
  const run = () => raised.replace(leads() ? ownershipFindings(directory) : [])
  const job = new Job({ name: 'ownership-alerts', everyMs: ownershipCheckMs, run })
  return { name: 'ownership-alerts', jobs: [job] }
}

export function ownershipFindings(directory: Directory): Finding[] {
  const lapsed = resourcesOf(directory).filter((resource) => needsOwner(directory, resource))
  return [...Map.groupBy(lapsed, ({ id }) => ownerOf(directory, id))].flatMap(([person, resources]) =>
    person === undefined ? [] : finding(person, resources),
  )
}

function finding(person: PersonRecord, resources: readonly Resource[]): Finding {
  const paused = resources.filter(({ sendsData }) => sendsData)
  const running = resources.filter(({ sendsData }) => !sendsData)
  const listed = (some: readonly Resource[]) => shortList(some.map(nounOf), namedResources)
  return {
    level: paused.length > 0 ? 'alert' : 'warning',
    code: `needs-owner:${person.id}`,
    message: joinTexts([
      msg`What ${personValue(person)} set up needs a new owner.`,
      ...(resources.some(({ kind }) => mayOwn(person, kind))
        ? [msg`Their password was replaced, so check that nobody else has set it up in their name.`]
        : []),
      ...(paused.length > 0 ? [msg`These have stopped sending data: ${listed(paused)}.`] : []),
      ...(running.length > 0 ? [msg`These keep posting and ringing: ${listed(running)}.`] : []),
      msg`Take over or remove each, under System health > Ownership or with 'holdfast ownership'.`,
    ]),
  }
}

function nounOf({ kind, name }: Resource): NodeText {
  switch (kind) {
    case 'program':
      return msg`the program ${name}`
    case 'webhook':
      return msg`the outgoing webhook ${name}`
    case 'delivery-rule':
      return msg`the delivery rule "${name}"`
    case 'mail-relay':
      return msg`the mail relay`
    case 'audit-forwarding':
      return msg`audit forwarding`
    case 'backup-target':
      return msg`the backup target`
  }
}
