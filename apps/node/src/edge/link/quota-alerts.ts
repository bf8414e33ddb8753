/** Alerts about a link's exhausted hourly quotas. Each end counts only the bytes that it sends, so each reports its own direction. */
import { msg } from '@holdfast/api/contract/node-text'
import { AlertSet, type Alerts, type Finding } from '../../platform/alerts.ts'
import type { Clock } from '../../platform/clock.ts'
import { Job } from '../../platform/jobs/job.ts'
import type { LinkUsage } from './link-usage.ts'

export const quotaAlertLimits = {
  checkMs: 5000,
  /** A busy link regains some quota every minute and exhausts it again, so an alert stays open this long. */
  holdMs: 10 * 60_000,
} as const

export interface MeteredLink {
  /** The receiving edge node's name; null: the core receives. */
  site: string | null
  usage: Pick<LinkUsage, 'isUsedUp' | 'allowedBytes'>
  /** The link has closed, and may have moved to a core node with a count of its own. */
  isClosed?: boolean
}

interface Options {
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'monotonic'>
}

export function quotaAlertsJob({ alerts, clock }: Options, links: () => MeteredLink[]): Job {
  const raised = new AlertSet(alerts)
  let open = new Map<string, { finding: Finding; exhaustedAt: number; quotaBytes: number | null }>()
  const run = () => {
    const now = clock.monotonic()
    const previous = open
    open = new Map()
    for (const { site, usage, isClosed } of links())
      for (const kind of ['text', 'files'] as const) {
        const finding = (site === null ? toCore : toSite(site))[kind]
        const quotaBytes = usage.allowedBytes(kind)
        const last = previous.get(finding.code)
        if (!isClosed && usage.isUsedUp(kind))
          open.set(finding.code, { finding, exhaustedAt: now, quotaBytes })
        // A raised quota clears the alert at once.
        else if (last?.quotaBytes === quotaBytes && now - last.exhaustedAt < quotaAlertLimits.holdMs)
          open.set(finding.code, last)
      }
    raised.replace([...open.values()].map(({ finding }) => finding))
  }
  return new Job({ name: 'link-quotas', everyMs: quotaAlertLimits.checkMs, run })
}

type Findings = Record<'text' | 'files', Finding>

const toCore: Findings = {
  text: {
    level: 'alert',
    code: 'link-quota',
    message: msg`The link to the core has reached its hourly text quota. Messages that are not urgent are delayed, and sign-ins and API calls at the site are refused. Raise the quota in the link settings.`,
  },
  files: {
    level: 'warning',
    code: 'link-file-quota',
    message: msg`The link to the core has reached its hourly file quota, so files are delayed. Raise the quota in the link settings.`,
  },
}

const toSite = (site: string): Findings => ({
  text: {
    level: 'alert',
    code: `link-quota:${site}`,
    message: msg`The link to the edge node ${site} has reached its hourly text quota, so messages that are not urgent are delayed. Raise the quota in the link settings.`,
  },
  files: {
    level: 'warning',
    code: `link-file-quota:${site}`,
    message: msg`The link to the edge node ${site} has reached its hourly file quota, so files are delayed. Raise the quota in the link settings.`,
  },
})
