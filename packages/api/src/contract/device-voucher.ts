/**
 * A browser keeps a separate key for each origin. A voucher lets it add a new origin's key to its approved device: it is a DPoP proof
 * by one of the device's keys, for a path that no other proof has. This file has no schemas, because every page loads it.
 */

/** Stores a voucher in a cookie, which browsers share among the ports of a host. It is also that voucher's `htu`. */
export const voucherCookiePath = '/devices/voucher'
/** The nonce of a stored voucher, which may be used once for each origin. */
export const storedVoucherNonce = 'stored'
/** The page that hands a single-use voucher to another origin. It is also that voucher's `htu`. */
export const voucherPagePath = '/share-approval'
/** The only path to which the cookie is sent. */
export const addKeyPath = '/trpc/devices.addKey'
/** The longest that browsers keep a cookie (RFC 6265bis, section 5.5). Each page load renews it. */
export const storedVoucherMs = 400 * 86_400_000
