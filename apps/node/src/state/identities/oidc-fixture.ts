export const oidcPayloads = {}
