/** Which settings a program can have. The policy table says who may change them. */
import { msg } from '../node-text.ts'
import type { Ability } from '../policy.ts'
import { conflict, type Refusal } from './refusal.ts'

export interface Program {
  name: string
  can: readonly Ability[] | null
  isBuiltIn?: boolean | undefined
}

const isDevice = ({ can }: Pick<Program, 'can'>): boolean => can?.includes('device') === true
const posts = (program: Program): boolean => isDevice(program) || program.can?.includes('post') === true

export const rulesRefusal = (program: Program): Refusal | null =>
  posts(program)
    ? null
    : conflict(msg`${program.name} cannot have rules: it needs the permission post or device.`)

export function setHeartbeatRefusal(program: Program): Refusal | null {
  if (!posts(program))
    return conflict(
      msg`${program.name} cannot have a heartbeat: its alarm needs the permission post or device.`,
    )
  return program.isBuiltIn ? conflict(msg`${program.name} is built in, so it cannot have a heartbeat.`) : null
}

export const snmpUserRefusal = (program: Program): Refusal | null =>
  isDevice(program)
    ? null
    : conflict(
        msg`${program.name} is not a device. Only a program with the ability "device" has an SNMPv3 user.`,
      )

/** Programs that read are excluded, because their open connections could outlast the removal of an address. */
export const addressesRefusal = (program: Program): Refusal | null =>
  isDevice(program) && !program.can?.includes('read')
    ? null
    : conflict(
        msg`The addresses of ${program.name} are fixed. Only a device that cannot read messages can change them.`,
      )
