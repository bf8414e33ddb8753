/** The hierarchy of the chat's screens on a phone. A screen is identified by its query string. */

export type Screen = 'list' | 'tab' | 'conversation' | 'panel'

export function screenOf(search: string): Screen {
  const query = new URLSearchParams(search)
  const panel = query.get('panel')
  const base = query.has('id') || query.has('person') ? 'conversation' : query.has('view') ? 'tab' : 'list'
  if (panel === null) return base
  return base === 'list' && (panel === 'mentions' || panel === 'saved') ? 'tab' : 'panel'
}

/** The screens below this one, starting with the list. */
export function ancestorsOf(search: string): string[] {
  const screen = screenOf(search)
  if (screen === 'list') return []
  const base = withoutPanel(search).toString()
  return screen === 'panel' && base !== '' ? ['', `?${base}`] : ['']
}

export const withoutPanel = (search: string) =>
  new URLSearchParams(
    [...new URLSearchParams(search)].filter(([name]) => ['id', 'seq', 'view'].includes(name)),
  )
