import { redactUrl } from '@holdfast/api/contract/redact-url'

/** Cannot match inside a JSON string, where quotes are escaped. */
const webhookUrl = /(?<="pushTo":)"((?:[^"\\]|\\.)*)"/g

/** Releases before 0.4.0 recorded a webhook's whole URL. The stored text cannot change, because its hash is signed. */
export const redactEvent = (event: string): string =>
  event.replace(webhookUrl, (_, url: string) => JSON.stringify(redactUrl(url)))
