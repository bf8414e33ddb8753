/**
 * The public API: the procedures that programs may rely on, by area. The OpenAPI description and the interface snapshot cover only these.
 * Every other procedure is internal. It serves the console and the `holdfast` command, and may change in any release.
 */
import type { Action } from './policy.ts'

type AreaOf<Path> = Path extends `${infer Area}.${string}` ? Area : never
type NameIn<Area extends string, Path> = Path extends `${Area}.${infer Name}` ? Name : never
type Table = { readonly [Area in Exclude<AreaOf<Action>, 'frame'>]?: readonly NameIn<Area, Action>[] }

export const publicApi = {
  // Sign-in and devices
  auth: [
    'login',
    'loginWithPasskey',
    'prove',
    'logout',
    'me',
    'changePassword',
    'setLanguage',
    'sessions',
    'endSession',
    'failover',
  ],
  terminals: ['ask', 'answer'],
  devices: ['challenge', 'enrol', 'mine', 'list', 'approve', 'revoke'],

  // Provisioning
  people: ['list', 'get', 'add', 'update', 'setRole', 'setPassword', 'suspend', 'resume', 'erase'],
  groups: ['list', 'create', 'update', 'remove', 'addMembers', 'removeMembers'],
  channels: [
    'list',
    'listAll',
    'get',
    'create',
    'update',
    'archive',
    'unarchive',
    'members',
    'membership',
    'addMembers',
    'removeMembers',
    'setMemberRole',
    'direct',
    'directGroup',
  ],
  tokens: ['list', 'create', 'rotate', 'revoke'],
  grants: ['use'],

  // Messages
  messages: [
    'post',
    'page',
    'thread',
    'search',
    'mentions',
    'marks',
    'receipts',
    'receiptCounts',
    'pin',
    'setQuietHours',
  ],
  files: ['remove'],
  profiles: ['list', 'get', 'update'],
  presence: ['states'],

  // Alarms and duty
  alarms: ['list', 'faults', 'unstored', 'recipients', 'timeline', 'report'],
  alarmPolicy: ['get', 'set'],
  silences: ['list'],
  pagers: ['add'],
  duty: [
    'list',
    'mine',
    'calendar',
    'plan',
    'preview',
    'create',
    'update',
    'remove',
    'addOverride',
    'removeOverride',
  ],

  // Operations
  audit: ['search', 'export', 'verify', 'checkpoint'],
  overview: ['status'],
  alerts: ['list'],
  backups: ['status', 'list', 'create'],
  settings: ['get', 'update'],
  machine: ['network', 'changeNetwork', 'confirmNetwork', 'revertNetwork'],
} as const satisfies Table

/** The paths of the public procedures, such as `people.add`. */
export const publicProcedures: ReadonlySet<string> = new Set(
  Object.entries(publicApi).flatMap(([area, names]) => names.map((name) => `${area}.${name}`)),
)
