export const importPayloads = {}
