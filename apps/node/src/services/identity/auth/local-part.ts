import type { CourierApi } from '@holdfast/api/contract/local'
import type { Authority } from '../../../data/authority.ts'
import type { Part } from '../../../data/part.ts'
import { alertsHere } from '../../operations/overview/overview.ts'
import { ownerCodes } from './owner-code.ts'

/** What root on this machine may do without signing in. */
export const localPart = (core: Authority, courier: CourierApi): Part => ({
  name: 'local',
  api: { local: { ...alertsHere(core), ...ownerCodes(core), ...courier } },
})
