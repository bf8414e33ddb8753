export type OidcApi = object
