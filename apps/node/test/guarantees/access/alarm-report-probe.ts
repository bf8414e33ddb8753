/** The alarm report has counts and no texts, so this probe converts counts into the markers of the alarms that they reveal. */
import { inHistory, type Message } from './model.ts'
import { currentMarker, type Reader } from './reader.ts'

type Call = (reader: Reader, procedure: string, input: object) => Promise<string>

const countIn = (answer: string): number => Number(/"total":\{"alarms":(\d+)/.exec(answer)?.[1] ?? 0)

export async function readAlarmReport(reader: Reader, call: Call): Promise<string> {
  const { model, facility, credential } = reader
  const alarms = model.messages.filter(({ alarm }) => alarm)
  const isReadable = (message: Message): boolean => inHistory(model, credential.id, message)
  let text = ''
  for (const name of [undefined, ...new Set(alarms.map(({ channel }) => channel))]) {
    const answer = await call(reader, 'alarms.report', { channel: name && facility.id(name), days: 7 })
    const asked = alarms.filter(({ channel }) => name === undefined || channel === name)
    const readable = asked.filter(isReadable)
    // A deleted alarm still counts.
    const counted = asked.filter((each) => isReadable({ ...each, isDeleted: false }))
    // An excess could be any of the unreadable alarms.
    const revealed = countIn(answer) > counted.length ? asked : readable.slice(0, countIn(answer))
    text += `${answer} ${revealed.map(currentMarker).join(' ')}`
  }
  return text
}
