/** The results of the latest release that this version changes on purpose. Empty this list when you record a new release. */
import type { Json } from './recordings.ts'

export interface Break {
  scenario: string
  case: string
  /** A quotation of the step in CHANGELOG.md that tells the authors of programs what to change. */
  changelog: string
  /** The new values, by their path in the case's results. */
  now: Record<string, Json>
}

const backupName = 'port-of-kaldvik-kaldvik-1-<time>-<hex>.hfbackup'

export const breaks: Break[] = [
  {
    scenario: 'basics',
    case: 'status',
    changelog: 'A new facility therefore has backup settings and soon a backup.',
    now: {
      '0.output.0.backups.settings.recipient': '<key>',
      '0.output.0.backups.settings.signed': true,
      '0.output.0.backups.settings.schedule.kind': 'daily',
      '0.output.0.backups.settings.version': 1,
      '0.output.0.backups.nextAt': '<now>',
    },
  },
  ...(
    [
      ['administration', 'require second factors', [0]],
      ['alarms', 'people and channels', [2]],
      ['basics', 'retention of direct conversations', [1]],
      ['operations', 'settings', [0, 1, 2]],
    ] as const
  ).map(([scenario, name, steps]) => ({
    scenario,
    case: name,
    changelog: 'For the previous behaviour, set `directRetention` to `false` first.',
    now: Object.fromEntries(steps.map((step) => [`${step}.output.0.directRetention`, true])),
  })),
  ...(
    [
      ['administration', 'require second factors', [0]],
      ['basics', 'retention of direct conversations', [1, 2]],
      ['operations', 'settings', [0, 1, 2]],
    ] as const
  ).map(([scenario, name, steps]) => ({
    scenario,
    case: name,
    changelog: 'To keep it, set `pagerAckWithoutText` to `true`.',
    now: Object.fromEntries(steps.map((step) => [`${step}.output.0.pagerAckWithoutText`, false])),
  })),
  {
    scenario: 'basics',
    case: 'backup',
    changelog: 'Match backups with `*.hfbackup`',
    now: {
      '3.output.0.file': backupName,
      '4.output.0.file': backupName,
      '5.output.0.last.0.file': backupName,
    },
  },
  {
    scenario: 'basics',
    case: 'backup',
    changelog: 'Read the `version` of the backup settings before you change them',
    now: { '1.output.0.version': 3, '2.output.0.version': 4, '5.output.0.settings.version': 4 },
  },
  {
    scenario: 'basics',
    case: 'backup copies',
    changelog: 'Read the `version` of the backup settings before you change them',
    now: { '1.output.0.version': 5 },
  },
  {
    scenario: 'programs',
    case: 'metric series',
    changelog: 'Watch `lineCalls` and `allLineHour` instead.',
    now: Object.fromEntries(
      ['lineHour', 'lineMessages', 'lineUrgent', 'linePast'].map((name) => [
        `0.output.1.holdfast_budget_exceeded_total{budget=${name}}`,
        '<absent>',
      ]),
    ),
  },
  {
    scenario: 'programs',
    case: 'metric series',
    changelog: 'The WebSocket at `/trpc` is gone',
    now: {
      '0.output.1.holdfast_budget_exceeded_total{budget=liveSockets}': '<absent>',
      '0.output.1.holdfast_websockets{kind=trpc}': '<absent>',
    },
  },
]
