/** Keeps the import path `@holdfast/api/services` of 0.1.0 working. New code imports the modules below. */
export type {
  AuditProof,
  AuditVerdict,
  AuditView,
  CheckpointStatus,
  CheckpointView,
} from '../contract/audit.ts'
export type { LoginResult, SessionView } from '../contract/auth.ts'
export type { Caller, Origin, Page } from '../contract/calls.ts'
export type { ChannelDetail, ChannelView } from '../contract/channels.ts'
export type { DeviceDetail, DeviceView } from '../contract/devices.ts'
export type { PeerView } from '../contract/discovery.ts'
export type { GroupView } from '../contract/groups.ts'
export type { SearchHit } from '../contract/messages.ts'
export type { Alert, LiveSample, StatusView } from '../contract/overview.ts'
export type { PersonDetail, PersonView } from '../contract/people.ts'
export type { Services } from '../contract/services.ts'
export type { FacilitySettings, NodeSettings, NodeSettingsView } from '../contract/settings.ts'
