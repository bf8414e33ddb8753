/** The text filters of the audit search. */
import { recordedTargetName } from '@holdfast/api/contract/audit-target'
import { redactEvent } from '../../upgrade/audit-urls.ts'
import { auditView } from './view.ts'

/** Ignores case in every script. Lower case alone would keep ß apart from SS, and ς apart from σ. */
export const fold = (text: string): string =>
  text.toLowerCase().toUpperCase().replaceAll('I\u0307', 'I').normalize('NFC')

/** Tests whether an event contains `text`, either as stored (JSON) or as shown (`name=value`, without escapes). */
export function eventMatcher(text: string): (event: string) => boolean {
  const wanted = fold(text)
  // Parsing is slow, and the two forms differ only in these characters.
  const needsParsing = /["\\=\p{Cc}]/u.test(text)
  return (event) =>
    fold(redactEvent(event)).includes(wanted) || (needsParsing && fold(shownText(event)).includes(wanted))
}

/** Tests the target's ID, and the name that the event recorded for it. */
export function targetMatcher(text: string): (event: string) => boolean {
  const wanted = fold(text)
  const mayMatch = eventMatcher(text)
  return (event) => {
    if (!mayMatch(event)) return false
    const view = auditView({ seq: 0, event, hash: new Uint8Array() })
    return [view.target, recordedTargetName(view)].some((each) => fold(each).includes(wanted))
  }
}

function shownText(event: string): string {
  const { actorName, target, detail } = auditView({ seq: 0, event, hash: new Uint8Array() })
  const pairs = Object.entries(detail).map(
    ([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  )
  return [actorName, target, pairs.join(' '), ...stringsIn(detail)].join('\n')
}

function stringsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value]
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : []
}
