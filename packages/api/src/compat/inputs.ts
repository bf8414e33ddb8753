/** Keeps the import path `@holdfast/api/contract/inputs` of 0.1.0 working. New code imports the modules below. */
export {
  type AuditCheckpoint,
  type AuditExport,
  type AuditQuery,
  type AuditVerifyAgainst,
  auditCheckpoint,
  auditExport,
  auditQuery,
  auditVerifyAgainst,
  seqInput,
} from '../contract/audit.ts'
export {
  type ChangePasswordInput,
  changePasswordInput,
  type LoginInput,
  loginInput,
  type RecoverInput,
  recoverInput,
  renewRecoveryCodesInput,
} from '../contract/auth.ts'
export { idInput, type ListQuery, listQuery } from '../contract/calls.ts'
export {
  type ChannelCreate,
  type ChannelMemberRole,
  type ChannelMembers,
  type ChannelsQuery,
  type ChannelUpdate,
  channelCreate,
  channelMemberRole,
  channelMembers,
  channelsQuery,
  channelUpdate,
  directInput,
} from '../contract/channels.ts'
export {
  type DeviceEnrol,
  type DevicesQuery,
  type DeviceUpdate,
  deviceEnrol,
  deviceRevoke,
  devicesQuery,
  deviceUpdate,
} from '../contract/devices.ts'
export {
  type GroupCreate,
  type GroupUpdate,
  groupCreate,
  groupUpdate,
  type MembersInput,
  membersInput,
} from '../contract/groups.ts'
export {
  channelInput,
  type MessagesPage,
  type MessagesSearch,
  messagesPage,
  messagesSearch,
} from '../contract/messages.ts'
export {
  importCsvInput,
  type PeopleQuery,
  type PersonAdd,
  type PersonUpdate,
  peopleQuery,
  personAdd,
  personUpdate,
  type SetPassword,
  setPassword,
  setRoleInput,
} from '../contract/people.ts'
export { type PresenceHere, presenceHere } from '../contract/presence.ts'
export { nodeSettingsSchema, type SettingsUpdate, settingsUpdate } from '../contract/settings.ts'
export { type SetupInput, setupCodeInput, setupInput } from '../contract/setup.ts'
