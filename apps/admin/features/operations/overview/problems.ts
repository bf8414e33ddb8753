/**
 * The problems of the facility, each once. Only this list warns on the Overview: the tiles show readings, and the next steps are advice.
 *
 * 1. The alert of a node replaces a finding with the same code.
 * 2. A symptom is folded into its cause, and a subject into its summary. The problem that remains takes the higher level.
 * 3. Equal alerts of several nodes become one problem.
 */
import type { OverdueAlarm } from '@holdfast/api/contract/alarm-health'
import { baseCode, isFacilityAlert, severity, summaryCodeOf } from '@holdfast/api/contract/alerts'
import type { Alert } from '@holdfast/api/contract/overview'
import type { PageLink } from '../alerts/remedy.ts'

/** A problem that the page sees in a reading. Its code is that of the alert which a node raises for it, often later. */
export interface Finding extends Pick<Alert, 'level' | 'code' | 'message'> {
  /** Absent for a problem of the whole facility. */
  node?: string
  /** The page and the section of the manual, where no alert has this code. */
  remedy?: PageLink & { action: string }
  help?: string
}

type Report = Finding & Partial<Pick<Alert, 'text' | 'since'>>

export interface Problem extends Omit<Report, 'node'> {
  nodes: string[]
}

/** The causes of each symptom. A cause counts on the symptom's node, or on any node if either concerns the whole facility. */
const causes: Record<string, string[]> = {
  'backup-missing': ['backup', 'backup-test'],
  'backup-copy-overdue': ['backup-copy', 'backup-stick', 'backup'],
  'device-offline': ['devices-offline'],
  'node-unreachable': ['quorum', 'line', 'unfit', 'etcd'],
  'site-disconnected': ['line'],
  unfit: ['quorum', 'etcd', 'chain', 'raft-log', 'generation', 'peer-key'],
}

const isFacilityWide = ({ code, node }: Report): boolean =>
  node === undefined || isFacilityAlert(code) || code === 'quorum' || code === 'line'

const sharePlace = (a: Report, b: Report): boolean =>
  a.node === b.node || isFacilityWide(a) || isFacilityWide(b)

function explains(cause: Report, symptom: Report): boolean {
  // The warning `backup` is about attached files, and explains no missing backup.
  if (cause.code === 'backup' && cause.level !== 'alert') return false
  const isCause = causes[baseCode(symptom.code)]?.includes(baseCode(cause.code)) ?? false
  const isSameProblem =
    symptom.since === undefined && cause.since !== undefined && baseCode(cause.code) === symptom.code
  const isSummary = summaryCodeOf(symptom.code) === cause.code
  return (isCause || isSameProblem || isSummary) && sharePlace(cause, symptom)
}

/** Each overdue alarm has its own row on the page, which stands for one `alarm-unanswered` of its channel. */
function withoutOverdue<T extends Report>(alerts: T[], overdue: Pick<OverdueAlarm, 'channel'>[]): T[] {
  const left = new Set(alerts)
  for (const { channel } of overdue) {
    // The code has an open channel's name, and otherwise the ID.
    const prefixes = [channel?.name, channel?.id].map((each) => `alarm-unanswered:${each}:`)
    const alert = [...left].find(({ code }) => prefixes.some((prefix) => code.startsWith(prefix)))
    if (channel !== null && alert !== undefined) left.delete(alert)
  }
  return [...left]
}

/** @returns the most severe first */
export function problemsOf(
  alerts: (Alert & { node: string })[],
  findings: Finding[],
  overdue: Pick<OverdueAlarm, 'channel'>[] = [],
): Problem[] {
  const reports: Report[] = [...withoutOverdue(alerts, overdue), ...findings]
  const rootOf = (report: Report): Report => {
    const cause = reports.find((each) => explains(each, report))
    return cause === undefined ? report : rootOf(cause)
  }
  const problems = new Map<string, Problem>()
  for (const report of reports) {
    const { node, ...root } = rootOf(report)
    const key = `${root.code} ${root.message}`
    const problem = problems.get(key) ?? { ...root, nodes: [] }
    if (node !== undefined && !problem.nodes.includes(node)) problem.nodes.push(node)
    if (severity(report.level) > severity(problem.level)) problem.level = report.level
    problems.set(key, problem)
  }
  return [...problems.values()].sort((a, b) => severity(b.level) - severity(a.level))
}
