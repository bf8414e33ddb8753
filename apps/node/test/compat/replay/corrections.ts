/** Results of earlier releases that CHANGELOG.md announces as changed. */
import type { Correction, Evidence } from './compare.ts'

type Changes = Record<string, Correction['now']>

/** @param changes the new values by case name */
const entry = (changelog: string, releases: string[], scenario: string, changes: Changes): Correction[] =>
  Object.entries(changes).map(([name, now]) => ({ changelog, releases, scenario, case: name, now }))

/** An entry under "Corrections". */
const corrected = (evidence: Evidence, changes: Correction[]): Correction[] =>
  changes.map((change) => ({ ...change, evidence }))

/** 0.3.0 refused these requests, which had worked in 0.2.0. */
const compatibilityPromise = {
  page: 'reference/compatibility.md',
  says: 'A program written against a release keeps working in every later release',
}

const syslogKey = '10.0.1.7 kaldvik-1\nkaldvik-1 root: On battery'
const upsKey = 'ups on battery\n10.0.1.7'

/** The webhook request of this step is no longer refused. */
const accepted = (step: number) => ({
  [`${step}.output.0.status`]: 200,
  [`${step}.output.0.body.code`]: '<absent>',
  [`${step}.output.0.body.message`]: '<absent>',
})

export const corrections: Correction[] = [
  // Announced by 0.2.0.
  entry("A new CA does not sign the machine's short host name", ['0.1.0'], 'people-files', {
    "the machine's host name": { '0.exit': 60, '0.output': '<absent>' },
  }),
  entry("`addresses` in `status --json` starts with the node's name", ['0.1.0'], 'basics', {
    'status with a program': {
      '0.output.0.addresses': ['https://kaldvik-1.port-of-kaldvik.internal:7443', 'https://10.0.1.7:7443'],
    },
  }),
  entry('A node certificate expires 460 days after its issue', ['0.1.0'], 'basics', {
    'status with a program': { '0.output.0.certificateExpiresAt': '<now+460d>' },
  }),
  corrected(
    { page: 'concepts/devices.md', says: 'a certificate of the internal CA for the key, valid 365 days' },
    entry('A device certificate lasts the full 365 days', ['0.1.0'], 'basics', {
      devices: { '3.output.0.expiresAt': '<now+365d>', '4.output.0.expiresAt': '<now+365d>' },
    }),
  ),

  // Announced by 0.3.0.
  entry(
    '`people` in `status --json` and in the overview no longer counts programs',
    ['0.1.0', '0.2.0'],
    'basics',
    {
      'status with a program': { '0.output.0.people': 7 },
    },
  ),
  entry('Webhook forms and `text/json` are parsed', ['0.2.0'], 'programs', {
    'form with a repeated id': { '3.output.0.body': 'Smoke\nid: 7', '3.output.1.body': 'Fire\nid: 7' },
    'form with invalid options': {
      '3.output.0.body': 'Door open\npriority: 2',
      '3.output.1.body': 'Tank full\nack: 0',
    },
    'text/json with an invalid option': { '2.output.0.body': 'tj\npriority: 1' },
  }),

  // Announced by 0.4.0.
  entry('Different faults of a device are separate alarms', ['0.3.0'], 'chat', {
    'device input': { '3.output.0.data.alarmKey': syslogKey },
  }),
  entry('Invalid options and unused fields follow the text', ['0.2.0', '0.3.0'], 'programs', {
    'form with other fields': { '2.output.0.body': 'HIGH\nstation: 7\nlevel: +3.2' },
    'priority in form and query': { '2.output.0.body': 'Flood\npriority: low' },
  }),
  entry('A webhook form is never refused or cut because of its fields', ['0.3.0'], 'programs', {
    'form with invalid options': {
      ...accepted(1),
      ...accepted(2),
      '3.output': [{ body: 'Door open\npriority: 2' }, { body: 'Tank full\nack: 0' }],
    },
    'text/json with an invalid option': { ...accepted(1), '2.output': [{ body: 'tj\npriority: 1' }] },
  }),
  entry("the body cannot lower the URL's priority", ['0.3.0'], 'programs', {
    'priority in form and query': { '2.output.0.priority': 'urgent' },
  }),
  entry('The `id` in the response is generated', ['0.2.0'], 'programs', {
    'form with a repeated id': {
      '1.output.0.body.id': '<generated>',
      '2.output.0.body.id': '<generated>',
      '3.output.0.id': '<generated>',
      '3.output.1.id': '<generated>',
    },
  }),
  entry('A webhook form with a repeated `id` is a duplicate only if', ['0.3.0'], 'programs', {
    'form with a repeated id': {
      '1.output.0.body.id': '<generated>',
      '2.output.0.body.id': '<generated>',
      '2.output.0.body.seq': 2,
      '2.output.0.body.duplicate': '<absent>',
      '3.output': [{ body: 'Smoke\nid: 7' }, { body: 'Fire\nid: 7' }],
    },
  }),
  entry("A people file with Holdfast's own titles reads as in 0.2.0", ['0.3.0'], 'people-files', {
    'column sAMAccountName': { '0.output.0.added.0.name': 'aberg', '1.output.0.name': 'aberg' },
    'column username': { '0.output.0.added.0.name': 'jonas', '1.output.0.name': 'jonas' },
    'column Rolle': { '1.output.0.role': 'member' },
  }),
  entry('`name` is the login name, a name alone is a person', ['0.1.0', '0.3.0'], 'people-files', {
    'name of 3 words': {
      '0.exit': 0,
      '0.output.0.added': [{ name: 'meng' }, { name: 'gate-house-2' }],
      '0.output.0.refused': [],
      '1.output': [{ name: 'meng' }, { name: 'gate-house-2', role: 'member' }],
    },
  }),
  entry('`person import` prints passwords only to a terminal', ['0.3.0'], 'administration', {
    'passwords in a log': { '1.output.0.hasPassword': false },
  }),
  entry('have a byte order mark only with `--bom`', ['0.3.0'], 'programs', {
    'export to a file': { '0.output.0': ' 73 65 71' },
  }),
  entry('have a byte order mark only with `--bom`', ['0.3.0'], 'administration', {
    'encoding of the password file': { '0.output.0': ' 6e 61 6d' },
  }),
  entry('`search` also finds the literal text of a filter', ['0.3.0'], 'basics', {
    'search for text that looks like a filter': { '2.output': [{ seq: 102 }], '3.output': [{ seq: 102 }] },
  }),
  corrected(
    compatibilityPromise,
    entry('Date options accept a day beyond the end of the month', ['0.3.0'], 'programs', {
      'export until February 31': {
        '0.exit': 0,
        '0.output.0': ['Pump 3 is hot', 'Pump 3 is hot', 'Gate 4 is open', 'Pump 3 is hot'],
      },
    }),
  ),
  entry("An outgoing webhook's `Idempotency-Key` has a suffix", ['0.3.0'], 'chat', {
    'ntfy and outgoing webhooks': { '3.output.0.headers.idempotency-key': '<c_id>-4-<hex>' },
  }),
  entry("only the scheme and host of an outgoing webhook's URL", ['0.3.0'], 'chat', {
    'ntfy and outgoing webhooks': {
      '0.output.0.program.pushTo': 'https://pager.internal',
      '4.output.0.pushTo': 'https://pager.internal',
    },
  }),
  corrected(
    { page: 'operating/integrations.md', says: "Answers and errors have ntfy's JSON format" },
    entry('An invalid ntfy topic gets 400', ['0.3.0'], 'chat', {
      'ntfy topic of 65 characters': { '0.output.0.status': 400 },
    }),
  ),
  corrected(
    compatibilityPromise,
    entry('The SDK addresses of earlier releases answer again', ['0.3.0'], 'programs', {
      'SDK addresses': { '0.output.0.status': 200, '1.output.0.status': 200, '2.exit': 0 },
    }),
  ),
  corrected(
    { lostAt: '0.output.0.counts.files.added' },
    entry('finds attachments whose names are in a Windows code page', ['0.3.0'], 'operations', {
      'ZIP names in code page 850': {
        '0.output.0.counts.files.added': 2,
        '0.output.0.reportCounts.skipped': 0,
      },
    }),
  ),
  corrected(
    { page: 'reference/command-line.md', says: 'the JSONL file, or the ZIP archive with attachments' },
    entry("ignores macOS's `._*` files", ['0.3.0'], 'operations', {
      'ZIP with macOS metadata': { '0.exit': 0, '0.output.0.state': 'planned' },
    }),
  ),

  // Announced by 0.5.0.
  corrected({ page: 'using/maintenance.md', says: 'enter a program or device, an alarm key or both' }, [
    ...entry('Alarm keys from equipment are readable', ['0.4.0'], 'chat', {
      'device input': { '3.output.0.data.alarmKey': syslogKey },
    }),
    ...entry('Alarm keys from equipment are readable', ['0.4.0'], 'alarms', {
      equipment: {
        '5.output.0.data.alarmKey': upsKey,
        '5.output.1.data.alarmKey': upsKey,
        '6.output.0.alarms.0.alarmKey': upsKey,
      },
    }),
  ]),
].flat()
