/** Reverses `messageText`, for the review of past wordings and for the words of an open fault. */
import { isIP } from 'node:net'
import type { Report } from '../rules/report.ts'
import { type ProtocolName, protocolNames } from './alarm.ts'
import { syslogEnvelopeLength } from './syslog-format.ts'

/** The node's notes are whole sentences, unlike a device's `[OK]`. */
const note = /^\[[A-Z][^\n]* [^\n]*\.\]$/
const senderPrefix = /^\[([^\s\]]{1,255})(?: [^\]\n]{1,120})?\] /
const trapPrefix = /^Trap [\d.]{1,1000}: /
const topicPrefix = /^[^\n]{1,1000}?: /
/** Without the protocol, only a word with levels is taken for a topic. */
const levelledTopic = /^[^\s/]{0,255}\/\S{0,1000}: /

/**
 * A message does not record where its envelope ends. In doubt, a part counts as text, which can only make a report ring.
 * @param id the message's ID, which names the protocol of a report that a core node has received
 */
export function reportOfMessage(
  stored: string,
  id?: string,
): Pick<Report, 'text'> & { envelopeLength: number } {
  const lines = stored.split('\n')
  while (lines.length > 1 && note.test(lines.at(-1) ?? '')) lines.pop()
  const [prefix = '', sender = ''] = senderPrefix.exec(stored) ?? []
  const text = lines.join('\n').slice(isIP(sender) || sender.includes('@') ? prefix.length : 0)
  const length = envelopeLengthOf(
    text,
    id?.startsWith('in.') ? protocolNames[Number(id.split('.')[3])] : undefined,
  )
  return { text, envelopeLength: length < text.length ? length : 0 }
}

function envelopeLengthOf(text: string, protocol: ProtocolName | undefined): number {
  const [trap] = trapPrefix.exec(text) ?? []
  if (trap && (protocol ?? 'snmp') === 'snmp') return trap.length
  if (protocol === undefined) return levelledTopic.exec(text)?.[0].length ?? syslogEnvelopeLength(text)
  if (protocol === 'mqtt') return topicPrefix.exec(text)?.[0].length ?? 0
  return protocol === 'syslog' ? syslogEnvelopeLength(text) : 0
}
