export type LdapApi = object
