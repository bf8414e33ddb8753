/** The texts of recent all-clears, for the notices that replace their alarms. An all-clear may carry an instruction. */
import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { Entry } from '@holdfast/api/contract/frames'
import { type Alarm, senderIdOf, subkeySeparator } from '../../../../state/alarms/alarm.ts'
import type { Directory } from '../../../../state/directory.ts'

/** A notice is written in the turn of its all-clear, so only 1 batch of the log has to fit. */
const maxAllClears = 1024

export class AllClears {
  readonly #directory: Pick<Directory, 'channelsByNo'>
  /** By channel, sender and alarm key; oldest first. */
  readonly #latest = new Map<string, Entry>()

  constructor(directory: Pick<Directory, 'channelsByNo'>) {
    this.#directory = directory
  }

  note(entry: Entry): void {
    if (entry.kind !== 'text' || !entry.data?.allClear) return
    const key = `${entry.channel} ${entry.from} ${entry.data.alarmKey}`
    this.#latest.delete(key)
    const [oldest = ''] = this.#latest.set(key, entry).keys()
    if (this.#latest.size > maxAllClears) this.#latest.delete(oldest)
  }

  /** Empty if no all-clear has closed the alarm, or its text is unknown. */
  textFor(alarm: Alarm): string {
    const { alarmKey, channelNo, closed, clearedAt } = alarm
    if (alarmKey === null || closed?.reason !== 'all-clear') return ''
    const origin = `${this.#directory.channelsByNo.get(channelNo)?.id} ${senderIdOf(alarm)}`
    for (const parts = alarmKey.split(subkeySeparator); parts.length > 0; parts.pop()) {
      const entry = this.#latest.get(`${origin} ${parts.join(subkeySeparator)}`)
      if (entry !== undefined && (entry.at === clearedAt || entry.writtenAt === clearedAt))
        return messagePlainText(entry).trim()
    }
    return ''
  }
}
