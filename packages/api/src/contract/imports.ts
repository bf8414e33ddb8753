export type ImportsApi = object
