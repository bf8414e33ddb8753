import type { Part } from '../../../data/part.ts'
import { Intake, type IntakeOptions } from './intake.ts'

/** The parts with which an edge node receives alarms from devices and programs. */
export function siteIntake(options: Omit<IntakeOptions, 'snmpUsers'>) {
  const { directory, logger } = options
  const snmpUsers = {
    of(id: string) {
      const user = directory.sources.get(id).snmpUser
      return user && 'auth' in user ? user : null
    },
  }
  const intake = new Intake({ ...options, isEdge: true, snmpUsers })
  /** A program has had its acknowledgement and cannot be told. */
  const rejections: Part = {
    name: 'rejected-alarms',
    committed: {
      refused: (all) => {
        for (const { entry, code, message } of all) {
          const program = directory.peopleByNo.get(entry.personNo)
          if (!program?.can) continue
          const channel = directory.channelsByNo.get(entry.channelNo)?.name
          logger.warn(
            { program: program.name, channel, id: entry.clientId, queuedAt: entry.at, code, reason: message },
            "the core rejected a program's queued message",
          )
        }
      },
    },
  }
  const isSiteMember = (personId: string, channel: string): boolean =>
    directory.findChannel(channel)?.members.has(directory.people.get(personId)?.no ?? 0) ?? false
  return { intake, parts: [intake, rejections], routes: { isSiteMember, submitter: intake.submitter } }
}
