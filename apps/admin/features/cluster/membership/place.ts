import { clusterAdd } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import * as z from 'zod'

const target = clusterAdd.pick({ address: true, port: true })

/** Reads `host`, `host:port`, `[IPv6]:port`, a bare IPv6 address, or a whole https:// address. */
export const placeSchema = z.string().transform((text, context) => {
  const bare = text
    .trim()
    .replace(/^https:\/\//i, '')
    .replace(/\/.*$/, '')
  const bracketed = /^\[([^\]]+)\](?::(\d{1,5}))?$/.exec(bare)
  const plain = /^([^:]+)(?::(\d{1,5}))?$/.exec(bare)
  const [, address = bare, port] = bracketed ?? plain ?? []
  const place = target.safeParse({ address, port: port === undefined ? undefined : Number(port) })
  if (place.success) return place.data
  context.addIssue(t`Enter an address such as 10.0.0.2 or 10.0.0.2:7443.`)
  return z.NEVER
})
