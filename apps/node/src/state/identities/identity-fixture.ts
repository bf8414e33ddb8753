export const identityPayloads = {}
