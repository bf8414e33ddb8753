export const ldapSyncPayloads = {}
