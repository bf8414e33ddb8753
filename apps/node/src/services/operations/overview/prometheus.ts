import type { NodeJob } from '@holdfast/api/contract/jobs'
import type { LiveSample, Pace } from '@holdfast/api/contract/overview'
import type { Status } from '../../../data/part.ts'
import type { Log } from '../../../log/log.ts'
import { stages } from '../../../log/stage-times.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Metrics } from '../../../platform/metrics.ts'

export interface PrometheusInput {
  metrics: Metrics
  parts: Status
  sample: LiveSample
  log: Log
  alerts: Alerts
  pace: Pace
  jobs: readonly NodeJob[]
  /** How often somebody was over a budget, by its name. */
  exceeded: Readonly<Record<string, number>>
}

/** The node's numbers in Prometheus' text exposition format 0.0.4. */
export function prometheusText(input: PrometheusInput): string {
  const { metrics, parts, sample, log, alerts, pace, exceeded, jobs } = input
  const rows: [name: string, type: 'counter' | 'gauge', help: string, value: number][] = [
    ['holdfast_messages_total', 'counter', 'Messages stored and acknowledged.', metrics.messages],
    ['holdfast_deliveries_total', 'counter', 'Entries delivered to client connections.', parts.deliveries],
    ['holdfast_commands_total', 'counter', 'Commands applied.', metrics.commands],
    ['holdfast_failed_batches_total', 'counter', 'Batches that could not be stored.', metrics.failedBatches],
    ['holdfast_log_index', 'gauge', 'Index of the newest applied batch.', log.index],
    ['holdfast_audit_events', 'gauge', 'Sequence number of the latest audit event.', parts.audit.seq],
    ['holdfast_connections', 'gauge', 'Open client protocol connections.', parts.connections],
    ['holdfast_people_online', 'gauge', 'People with at least one open connection.', sample.peopleOnline],
    [
      'holdfast_event_loop_p99_seconds',
      'gauge',
      '99th percentile of the event loop delay.',
      sample.eventLoopP99Ms / 1000,
    ],
    ['holdfast_disk_free_bytes', 'gauge', "Free space on the data folder's disk.", parts.disk.freeBytes],
    ['holdfast_alerts', 'gauge', 'Active alerts.', alerts.list().length + parts.absenceAlerts],
    ['process_resident_memory_bytes', 'gauge', 'Resident memory.', sample.rssBytes],
  ]
  return [
    ...rows.map(([name, type, help, value]) => `${head(name, type, help)}${name} ${value}\n`),
    head('holdfast_ack_seconds', 'histogram', 'Latency from receiving a message to acknowledging it.'),
    metrics.acks.render('holdfast_ack_seconds'),
    head('holdfast_stage_seconds', 'histogram', 'Latency of writes through this node, by stage.'),
    ...stages.map((stage) =>
      log.stages.histograms[stage].render('holdfast_stage_seconds', `stage="${stage}"`),
    ),
    head(
      'holdfast_budget_exceeded_total',
      'counter',
      'Requests rejected or delayed by a rate limit or quota.',
    ),
    ...Object.entries(exceeded).map(
      ([budget, count]) => `holdfast_budget_exceeded_total{budget="${budget}"} ${count}\n`,
    ),
    head('holdfast_alarms_dropped_total', 'counter', 'Input on device ports that was dropped or refused.'),
    ...[...metrics.droppedAlarms].map(
      ([labels, count]) => `holdfast_alarms_dropped_total{${labels}} ${count}\n`,
    ),
    ...byMember(
      'holdfast_member_answer_seconds',
      "Response time of a cluster member's etcd.",
      pace,
      'answerMs',
    ),
    ...byMember(
      'holdfast_member_flush_seconds',
      "Time to flush a cluster member's log to disk.",
      pace,
      'flushMs',
    ),
    head('holdfast_job_failing', 'gauge', "1 if a background job's last run failed or has stalled."),
    ...jobs.map((job) => `holdfast_job_failing{${jobLabels(job)}} ${Number(job.error !== null)}\n`),
    head('holdfast_job_last_success_timestamp_seconds', 'gauge', "Time of a background job's last success."),
    ...jobs.flatMap((job) =>
      job.lastSuccessAt === null || job.isStandby
        ? []
        : `holdfast_job_last_success_timestamp_seconds{${jobLabels(job)}} ${job.lastSuccessAt / 1000}\n`,
    ),
  ].join('')
}

const head = (name: string, type: string, help: string) => `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`

/** Prometheus uses the label `job` for the scrape target. */
const jobLabels = ({ name, worker }: NodeJob) =>
  `name="${name}"${worker === null ? '' : `,worker="${worker}"`}`

function byMember(name: string, help: string, { members }: Pace, key: 'answerMs' | 'flushMs'): string[] {
  const known = members.flatMap((member) => {
    const ms = member[key]
    return ms === null ? [] : `${name}{node="${member.name.replaceAll(/["\\\n]/g, '\\$&')}"} ${ms / 1000}\n`
  })
  return known.length === 0 ? [] : [head(name, 'gauge', help), ...known]
}
