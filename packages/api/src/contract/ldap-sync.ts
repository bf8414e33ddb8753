export type LdapSyncApi = object
