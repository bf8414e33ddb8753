import { diskKeyId, nodeSecuritySchema } from '@holdfast/api/contract/security'
import * as z from 'zod'
import { nodeCall, noInput, noResult } from '../../../data/calls/definition.ts'

const options = { reachesRelays: true } as const
const recoveryKey = z.string().regex(/^\d{6}(-\d{6}){7}$/)

export const factsCall = nodeCall('security.facts', noInput, nodeSecuritySchema, options)
export const diskKeyCall = nodeCall('security.diskKey', noInput, recoveryKey.nullable(), options)
export const markSavedCall = nodeCall('security.markSaved', z.object({ keyId: diskKeyId }), noResult, options)
