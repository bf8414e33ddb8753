/** An edge node's report on its users. It uses numbers, because the whole list crosses the link after each change. */

import { createHash } from 'node:crypto'
import * as z from 'zod'
import { nodeCall } from '../../../../data/calls/definition.ts'
import { offlineReport } from '../../../../state/settings/table.ts'

export type Report = z.infer<typeof offlineReport>

/** The result is null if the report has the `known` digest. */
export const reportCall = nodeCall(
  'offlineSignIn.report',
  z.object({ known: z.string().max(64) }),
  offlineReport.nullable(),
)

export const digestOf = ({ leaseHours, users }: Report): string =>
  createHash('sha256')
    .update(JSON.stringify([leaseHours, users]))
    .digest('base64url')
    .slice(0, 16)
