/** What clients and nodes share about pagers, without schemas. */

/** The `platform` of a device that is a pager. */
export const pagerPlatform = 'ntfy-pager'

/** Topics with this prefix are reserved for pagers. */
export const pagerTopicPrefix = 'pager-'

export const isPager = ({ platform }: { platform: string }): boolean => platform === pagerPlatform

/** The deep link that subscribes the ntfy app to a topic's URL. */
export const subscribeLink = (url: string): string => url.replace(/^https:/, 'ntfy:')
