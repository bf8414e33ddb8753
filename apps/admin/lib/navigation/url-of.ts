/** A name of the node that serves this page, as an address to type: its port is that of the page. */
export const urlOf = (host: string): string =>
  `https://${host}${window.location.port === '' ? '' : `:${window.location.port}`}`
