export type IdentitiesApi = object
