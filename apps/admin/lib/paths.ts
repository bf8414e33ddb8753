/** Every address of the admin UI. Ids travel in the query string because a static export has no dynamic routes. */
const withId = (path: string, id?: string) =>
  id === undefined ? path : `${path}?id=${encodeURIComponent(id)}`

/** The sections of Settings, in order. */
export const settingsTabs = [
  'facility',
  'retention',
  'files',
  'clients',
  'import',
  'sign-in',
  'second-factor',
  'devices',
  'directory',
  'single-sign-on',
  'certificates',
  'programs',
  'grants',
] as const
export type SettingsTab = (typeof settingsTabs)[number]

/** The tabs of a source's page, in order. */
export const sourceTabs = ['rules', 'examples', 'wordings', 'settings'] as const
export type SourceTab = (typeof sourceTabs)[number]

export const paths = {
  overview: () => '/',
  /** A tab of the Nodes page. */
  nodesView: (view: 'availability' | 'network') => `/nodes?view=${view}`,
  /** All nodes, or one node's page by its name. */
  nodes: (node?: string, tab?: string) =>
    node === undefined || tab === undefined ? withId('/nodes', node) : `${withId('/nodes', node)}&tab=${tab}`,
  replaceNode: (name: string) => `/nodes?replace=${encodeURIComponent(name)}`,
  /** A tab of the node that serves the page. */
  ownNode: (tab: string) => `/nodes?tab=${tab}`,
  /** The token is in the fragment, which browsers send neither to the node nor in a Referer. */
  confirmNetwork: (token: string) => `/confirm-network#${token}`,
  alerts: (tab?: 'notifications' | 'ownership') => (tab === undefined ? '/alerts' : `/alerts?tab=${tab}`),
  /** Singular, because the node serves backup files below `/backups/`. */
  backups: () => '/backup',
  updates: () => '/updates',
  security: () => '/security',
  /** `replaced`: for somebody who was signed in at this address, to another node. */
  setup: (reason?: 'replaced') => (reason === undefined ? '/setup' : `/setup?reason=${reason}`),
  login: (options: { next?: string; reason?: string; hasLostAlarms?: boolean } = {}) => {
    const query = new URLSearchParams()
    if (options.next !== undefined && options.next !== '/') query.set('next', options.next)
    if (options.reason !== undefined) query.set('reason', options.reason)
    if (options.hasLostAlarms) query.set('alarms', 'stopped')
    return query.size > 0 ? `/login?${query}` : '/login'
  },
  /**
   * Ends this browser's session at an origin if it is one of `sessions`. Without them, it continues a sign-out that began here.
   * @param returns go back to the previous page afterwards, instead of opening the sign-in page
   */
  signOut: (sessions?: readonly string[], returns = false) =>
    sessions === undefined
      ? '/sign-out'
      : `/sign-out#sessions=${sessions.join()}${returns ? '&returns' : ''}`,
  messages: (channel?: string) => withId('/messages', channel),
  /** The direct channel with a person, made when there is none yet. */
  direct: (person: string) => `/messages?person=${encodeURIComponent(person)}`,
  /** One message in its channel. */
  message: (channel: string, seq: number) => `${withId('/messages', channel)}&seq=${seq}`,
  alarms: () => '/messages?view=alarms',
  duty: (role?: string) => `/messages?view=duty${role ? `&role=${encodeURIComponent(role)}` : ''}`,
  alarmReport: () => '/messages?view=alarms&report=1',
  account: () => '/account',
  presence: () => '/presence',
  people: (person?: string) => withId('/people', person),
  /** All sources, or the page of 1 source by its ID or name. */
  equipment: (source?: string, tab?: SourceTab) =>
    `${withId('/equipment', source)}${source && tab ? `&tab=${tab}` : ''}`,
  wordingReview: () => '/equipment?view=wordings',
  devices: (device?: string) => withId('/devices', device),
  /** Opens the approval dialog of a pending device. */
  approveDevice: (device: string) => `${withId('/devices', device)}&approve=1`,
  channels: (channel?: string) => withId('/channels', channel),
  storedFiles: (file?: string) =>
    `/channels?tab=files${file === undefined ? '' : `&id=${encodeURIComponent(file)}`}`,
  audit: (seq?: number) => withId('/audit', seq?.toString()),
  settings: (tab?: SettingsTab) => (tab === undefined ? '/settings' : `/settings?tab=${tab}`),
  /** How each system learns to trust the facility's CA; for everybody. The code says whose browser it is. */
  trust: (code?: string) => (code === undefined ? '/trust' : `/trust?code=${encodeURIComponent(code)}`),
  /** The certificate of the facility's CA: for Linux, for most others, for Apple's phones. */
  caCertificate: (form: 'pem' | 'crt' | 'mobileconfig' = 'pem') => `/ca.${form}`,
  health: () => '/healthz',
  /** What the node says of itself to everybody. */
  wellKnown: () => '/.well-known/holdfast',
  /** The manual of the running version; `section` is a page with an optional anchor. */
  manual: (section = '') => `/manual/${section}`,
  /** What programmers get from the node. */
  sdk: () => '/sdk/',
  /** The content of a file that messages carry. */
  file: (id: string) => `/files/${encodeURIComponent(id)}`,
  /** A backup of the node that serves this page, as a file. */
  backup: (file: string) => `/backups/${encodeURIComponent(file)}`,
} as const

/** Stands for this node while a path is looked at; no host can have this name (RFC 6761, section 6.4). */
const here = 'https://here.invalid'

/**
 * Whether `path` is an address of this UI: a login must never send anybody to another host. The browser's own parser
 * decides, because it drops tabs and line ends and takes a backslash for a slash.
 */
export function isOwnPath(path: string): boolean {
  return path.startsWith('/') && URL.canParse(path, here) && new URL(path, here).origin === here
}
