import { type AlertRule, alertKey, alertRuleDefaults } from '@holdfast/api/contract/alerts'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { testValues } from '../../../data/node-values-fixture.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { type Notified, withChanges } from '../../../state/alert-settings.ts'
import { AlertCollector } from './collector.ts'
import { EdgeReport } from './edge-report.ts'
import { RuleNotifier } from './notifier.ts'
import { UnrecordedStore } from './unrecorded-store.ts'

const rule: AlertRule = { ...alertRuleDefaults, id: 'ar_1', name: 'Ops', target: { kind: 'mail', to: [] } }

/** The edge node or relay "pier" and a leader with a default rule, on a test clock. This is the slowest path of an alert. */
export function testSite({ isRelay = false } = {}) {
  const edge = startJobs({})
  const { clock, alerts } = edge
  const link = { isUp: true }
  const sent: string[] = []
  const values = testValues(clock)
  const canReport = () => link.isUp
  let report = new EdgeReport({ alerts, clock, values, canReport })
  let recorded: Record<string, Notified> = {}
  const core = startJobs({}, { clock })
  const pier = { id: 'pier', name: 'pier', since: null, isRelay, isGateway: false }
  const collector = new AlertCollector({
    clock,
    own: () => ({ name: 'core', alerts: [] }),
    scrub: (alert) => alert,
    members: () => [],
    edges: () => [{ ...pier, state: link.isUp ? 'connected' : 'cut' }],
    fetch: async () => {
      const answer = report.fetch()
      if (!canReport()) throw new Error('The answer timed out.')
      return answer
    },
  })
  const notifier = new RuleNotifier({
    clock,
    alerts: core.alerts,
    recorded: () => recorded,
    record: async (changes) => {
      recorded = withChanges(recorded, changes)
    },
    unrecorded: new UnrecordedStore(testValues(clock)).of(rule.id, 'mail'),
    keyOf: alertKey,
    scrub: (entry) => entry,
    isMuted: () => false,
    hasAlarm: () => false,
    deliver: async (_rule, { text }) => void sent.push(...inEnglish(text).split('\n\n')),
  })
  const run = async () => {
    report.update()
    // Announcing constantly makes the core as slow as it is with a cluster member.
    if (canReport() && !isRelay) collector.invalidate(pier.id)
    await collector.refresh()
    await notifier.step(rule, collector.current(), 'all')
  }
  core.runner.start([new Job({ name: 'alert-rules', everyMs: 1000, run })])
  return {
    ...edge,
    link,
    sentAbout: (code: string) => sent.filter((text) => text.includes(` ${code} on pier`)),
    restartEdge: () => {
      for (const { code } of alerts.list()) alerts.clear(code)
      report = new EdgeReport({ alerts, clock, values, canReport })
    },
  }
}
