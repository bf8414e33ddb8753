/** The hierarchy of the chat's screens on a phone. A screen is identified by its query string. */

export type Screen = 'list' | 'tab' | 'conversation' | 'panel'

export function screenOf(search: string): Screen {
  const query = new URLSearchParams(search)
  if ((query.has('report') || query.has('wall')) && !query.has('panel')) return 'conversation'
  const panel = query.get('panel')
  const isOpened = query.has('id') || query.has('person')
  const base = isOpened ? 'conversation' : query.has('view') ? 'tab' : 'list'
  if (panel === null) return query.has('role') ? 'panel' : base
  return base === 'list' && (panel === 'mentions' || panel === 'saved') ? 'tab' : 'panel'
}

/** The screens below this one, starting with the list. */
export function ancestorsOf(search: string): string[] {
  const screen = screenOf(search)
  if (screen === 'list') return []
  const base = withoutPanel(search).toString()
  const below = new URLSearchParams(search).has('report') ? ['', '?view=alarms'] : ['']
  return screen === 'panel' && base !== '' ? [...below, `?${base}`] : below
}

/** The parameters of the Alarms page, besides `view`. */
export const alarmParameters = [
  'report',
  'state',
  'priority',
  'conversation',
  'source',
  'text',
  'search',
  'page',
  'before',
  'zone',
  'days',
  'first',
  'last',
]

export const withoutPanel = (search: string) =>
  new URLSearchParams(
    [...new URLSearchParams(search)].filter(([name]) =>
      ['id', 'seq', 'view', ...alarmParameters].includes(name),
    ),
  )
