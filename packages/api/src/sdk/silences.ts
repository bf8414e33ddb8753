import { clientLimits } from '../contract/client-limits.ts'
import { parseDuration } from '../contract/duration.ts'
import { silenceLimits } from '../contract/duty-limits.ts'
import { HoldfastError } from '../contract/errors.ts'
import { findByName, plainName } from '../contract/name-text.ts'
import type { SilenceView } from '../contract/silences.ts'
import type { CancelOptions, Silences } from './api.ts'
import type { NodeCalls } from './node-calls.ts'

export function createSilences({ query, perform, channelId, account }: NodeCalls): Silences {
  async function sourceId(source: string, options: CancelOptions): Promise<string> {
    if (/^p_[0-9a-z]{20}$/.test(source)) return source
    const own = account()
    if (own?.name === source) return own.id
    const search = { text: plainName(source), limit: clientLimits.listRows }
    const { rows } = await query<{ rows: { id: string; name: string }[] }>('people.list', search, options)
    const found = findByName(rows, source)
    if (!found) throw new HoldfastError('not-found', `There is no program or device called "${source}".`)
    return found.id
  }
  return {
    async list({ channel, ...options } = {}) {
      const input = { channel: channel && channelId(channel) }
      const { silences } = await query<{ silences: SilenceView[] }>('silences.list', input, options)
      return silences.map((view) => ({ ...view, at: new Date(view.at), until: new Date(view.until) }))
    },
    async add(channel, { source: name, alarmKey: key, duration, reason, ...options }) {
      const forMs = parseDuration(String(duration), silenceLimits.durationMs)
      const source = name === undefined ? undefined : await sourceId(name, options)
      return perform({ t: 'silence', channel: channelId(channel), source, key, forMs, reason }, options)
    },
    end: async (channel, silence, options) =>
      perform({ t: 'endSilence', channel: channelId(channel), silence }, options),
  }
}
