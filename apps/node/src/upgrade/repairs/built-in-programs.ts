/** Version 0.3.0 let staff suspend the programs that post alerts and escalations. */
import { resumePerson } from '../../state/apply/people.ts'
import type { Handler } from '../../state/applying.ts'
import { builtInPrograms } from '../../state/built-in-programs.ts'
import type { Directory, PersonRecord } from '../../state/directory.ts'

export const suspendedBuiltIns = (directory: Directory): PersonRecord[] =>
  builtInPrograms(directory).filter(({ status }) => status === 'suspended')

export const resumeBuiltIns: Handler<Record<string, never>> = (applying, _payload, actor) => {
  for (const { id } of suspendedBuiltIns(applying.directory)) resumePerson(applying, { id }, actor)
}
