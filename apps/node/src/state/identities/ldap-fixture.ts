export const ldapPayloads = {}
