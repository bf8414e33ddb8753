import { audit } from './audit.ts'
import { auth } from './auth.ts'
import { backups } from './backups.ts'
import { ca } from './ca.ts'
import { channels } from './channels.ts'
import { cluster } from './cluster.ts'
import { copies } from './copies.ts'
import { devices } from './devices.ts'
import { discovery } from './discovery.ts'
import { edges } from './edges.ts'
import { factors } from './factors.ts'
import { files } from './files.ts'
import { grants } from './grants.ts'
import { groups } from './groups.ts'
import { local } from './local.ts'
import { messages } from './messages.ts'
import { notices } from './notices.ts'
import { overview } from './overview.ts'
import { people } from './people.ts'
import { presence } from './presence.ts'
import { restore } from './restore.ts'
import { settings } from './settings.ts'
import { setup } from './setup.ts'
import { storedFiles } from './stored-files.ts'
import { terminals } from './terminals.ts'
import { time } from './time.ts'
import { tokens } from './tokens.ts'
import { topology } from './topology.ts'
import { router } from './trpc.ts'
import { updates } from './updates.ts'

export const appRouter = router({
  setup,
  auth,
  local,
  notices,
  overview,
  presence,
  factors,
  terminals,
  people,
  tokens,
  groups,
  channels,
  messages,
  files,
  storedFiles,
  devices,
  audit,
  settings,
  ca,
  discovery,
  cluster,
  edges,
  topology,
  copies,
  grants,
  backups,
  restore,
  updates,
  time,
})
export type AppRouter = typeof appRouter
