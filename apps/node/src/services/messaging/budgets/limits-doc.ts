/** Generates the first table of docs/reference/limits.md from the constants that the product enforces. */

import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { markdownLimits } from '@holdfast/api/client/markdown/parse'
import { unitMs } from '@holdfast/api/contract/duration'
import { dutyLimits, silenceLimits } from '@holdfast/api/contract/duty-limits'
import { limits } from '@holdfast/api/contract/limits'
import { sizeText } from '@holdfast/api/contract/size-text'
import { maxEdges } from '../../../state/apply/edges.ts'
import { maxPins } from '../../../state/apply/messages.ts'

export const limitsDocPath = fileURLToPath(
  new URL('../../../../../../docs/reference/limits.md', import.meta.url),
)

type Row = [subject: string, maximum: number | string, note?: string]

const dayMs = 86_400_000

const rows: Row[] = [
  ['Message text, in UTF-8', sizeText(limits.bodyBytes), 'Send longer text as a file.'],
  ['Markdown elements per message', markdownLimits.nodes, 'Above it, the text is shown plain.'],
  ['Mentions per message', limits.messageMentions, 'Mention a group or `@channel`.'],
  ['Reactions per message', limits.annotationsPerMessage, 'Removals count too.'],
  ['Reactions per message and person', limits.annotationsPerPerson, 'Removals count too.'],
  ['Acknowledgement deadline, in days', limits.ackDeadlineMs / dayMs],
  ['Saved messages per person', limits.savedMessages, 'Deleted and expired ones count until removed.'],
  ['Pins per channel', maxPins],
  ['Unread count per channel', limits.unreadMessages],
  ['People in a direct conversation', limits.directPeople, 'Use a private channel.'],
  ['Default channels', limits.defaultChannels],
  ['Retention, in days', limits.retentionDaysMax, 'Or unlimited.'],
  ['Files per message', limits.messageFiles],
  ['File size', sizeText(limits.fileBytes), '`largestFileMb` lowers it.'],
  ['File size at a site during an outage', sizeText(limits.queuedFileBytes)],
  ['Profile picture', sizeText(limits.profilePictureBytes), 'It is cropped at its centre.'],
  ['Characters in a name', limits.nameLength],
  ['Characters in a display name', limits.displayNameLength],
  ['Characters in a topic', limits.topicLength],
  ['Characters in a search query', limits.searchLength],
  ['Characters in a password', limits.passwordLength, '`passwordMinLength` sets the minimum.'],
  ['Size of a people file', sizeText(limits.importFileBytes), 'Split the file.'],
  ['Rows of a people file', limits.importRows, 'Split the file.'],
  ['Rows in a list page of the API', limits.listRows, 'Request the next page.'],
  [
    'Nesting levels of JSON',
    limits.jsonDepth,
    'A deeper frame or API call gets `bad-request`. Webhooks, ntfy and MQTT accept deeper JSON, and shorten each deeper part to 1,000 characters.',
  ],
  ['Duty roles per facility', dutyLimits.roles],
  ['Duty roles that a channel rings first', dutyLimits.ringFirst],
  ['Shifts per duty role', dutyLimits.shifts],
  ['People per weekly shift or override', dutyLimits.people, 'Use a group in a plan.'],
  ['Turn of a rotation, in days', dutyLimits.turnDays],
  ['Cycle of a duty plan, in days', dutyLimits.cycleDays],
  ['Names in all cells of a duty plan', dutyLimits.planEntries, 'Put each crew in a group.'],
  ['Current and future overrides per duty role', dutyLimits.overrides],
  ['Override, in days', dutyLimits.overrideMs / dayMs],
  ['Maintenance silences per channel', silenceLimits.perChannel],
  ['Maintenance silence, in days', silenceLimits.durationMs / dayMs],
  ['Shelving of an alarm, in hours', silenceLimits.shelveMs / unitMs.h],
  ['Edge nodes per facility', maxEdges],
]

const cell = (value: number | string): string =>
  typeof value === 'number' ? value.toLocaleString('en') : value

/** Replaces the table between the page's markers. */
export function withLimitsTable(page: string): string {
  const table = [
    '| Limit | Maximum | Note |',
    '|---|--:|---|',
    ...rows.map(([subject, maximum, note = '']) => `| ${subject} | ${cell(maximum)} | ${note} |`),
  ].join('\n')
  return page.replace(/(?<=<!-- limits -->\n).*?(?=<!-- end -->)/s, () => `${table}\n`)
}

if (import.meta.main) {
  writeFileSync(limitsDocPath, withLimitsTable(readFileSync(limitsDocPath, 'utf8')))
  console.log(`Wrote ${limitsDocPath}`)
}
