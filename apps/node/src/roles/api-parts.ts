import type { FacilityCode } from '../cluster/join-code.ts'
import type { Authority } from '../data/authority.ts'
import type { Part } from '../data/part.ts'
import type { signInServices } from '../services/auth/sign-in-services.ts'
import { CaService } from '../services/ca/ca.ts'
import type { ChannelViews } from '../services/channels/channel-views.ts'
import { ChannelsService } from '../services/channels/channels.ts'
import { DevicesService } from '../services/devices/devices.ts'
import { DeviceQueries } from '../services/devices/queries.ts'
import { GrantsService } from '../services/grants/grants.ts'
import { NoticesService } from '../services/notices/notices.ts'
import { GroupsService, PeopleService } from '../services/people/people.ts'
import type { Presence } from '../services/presence/presence.ts'
import type { NodeSettingsFile } from '../services/settings/node-settings.ts'
import { SettingsService } from '../services/settings/settings.ts'
import { TokensService } from '../services/tokens/tokens.ts'
import { issuerOf } from '../trust/files.ts'

interface ApiPartsOptions {
  signIn: ReturnType<typeof signInServices>
  presence: Presence
  views: ChannelViews
  settings: NodeSettingsFile
  /** How scripts reach the facility, and by what they know it. */
  facility: () => Omit<FacilityCode, 'secret'>
  /** Resolves when this node has the CA that is in force, if it can. */
  renewed: () => Promise<void>
}

/** Builds the parts that only answer areas of the API: nothing of them starts or stops, and no other part needs them. */
export function apiParts(core: Authority, options: ApiPartsOptions) {
  const { folder, directory, clock, proposer, db, passwords } = core
  const { signIn, presence, views, settings, facility, renewed } = options
  const { attempts, dpop, sessions } = signIn
  const channels = new ChannelsService({ directory, proposer, views })
  const deviceQueries = new DeviceQueries(db, presence)
  const devices = new DevicesService({
    directory,
    proposer,
    queries: deviceQueries,
    dpop,
    authority: () => issuerOf(folder.trust.authority),
    clock,
  })
  return {
    people: {
      name: 'people',
      api: {
        people: new PeopleService({
          directory,
          attempts,
          proposer,
          passwords,
          presence,
          devices: deviceQueries,
        }),
        groups: new GroupsService(directory, proposer),
      },
    },
    tokens: { name: 'tokens', api: { tokens: new TokensService({ directory, proposer, views }) } },
    grants: {
      name: 'grants',
      api: {
        grants: new GrantsService({
          db,
          directory,
          proposer,
          newest: () => sessions.newest(),
          facility,
        }),
      },
    },
    notices: { name: 'notices', api: { notices: new NoticesService({ db, proposer }) } },
    channels: { name: 'channels', api: { channels } },
    devices: { name: 'devices', api: { devices } },
    settings: {
      name: 'settings',
      api: {
        settings: new SettingsService({
          directory,
          proposer,
          nodeId: folder.identity.nodeId,
          store: settings,
        }),
      },
    },
    ca: { name: 'ca', api: { ca: new CaService({ folder, directory, proposer, clock, renewed }) } },
  } satisfies { [name: string]: Part }
}
