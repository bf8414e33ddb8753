/** The side panel is part of the address: `?panel=NAME`, and the parameters that `withoutPanel` drops are the panel's. */
import { create } from 'zustand'
import { changeQuery } from '../../lib/navigation/page-query.ts'
import { alarmParameters, withoutPanel } from '../../lib/navigation/screens.ts'

/** At this width and below, a panel covers the conversation. The same width is in `frame/layout.module.css`. */
const coversQuery = '(max-width: 64rem)'

const current = () => new URLSearchParams(window.location.search)

function go(query: URLSearchParams): void {
  const search = query.size > 0 ? `?${query}` : ''
  if (search !== window.location.search) changeQuery(`/messages${search}`)
}

/** Opens a panel of `panels.tsx`, which reads its parameters with `usePageQuery`. */
export function openPanel(name: string, parameters: Record<string, string> = {}): void {
  const query = withoutPanel(location.search)
  for (const [key, value] of Object.entries({ panel: name, ...parameters })) query.set(key, value)
  go(query)
}

export const closePanel = (): void => go(withoutPanel(location.search))

/** Counts the requests for the message that the address names already, which may have been scrolled away. */
export const useRepeatedJumps = create(() => 0)

/** Shows a message in its channel, or the channel's end. The panel stays open unless it covers the conversation. */
export function showMessage(channel: string, seq: number | null): void {
  const query = matchMedia(coversQuery).matches ? withoutPanel(location.search) : current()
  const isRepeated = query.get('id') === channel && query.get('seq') === String(seq)
  for (const name of ['view', ...alarmParameters]) query.delete(name)
  query.set('id', channel)
  if (seq === null) query.delete('seq')
  else query.set('seq', String(seq))
  go(query)
  if (isRepeated) useRepeatedJumps.setState((count) => count + 1)
}
