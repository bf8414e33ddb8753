import { type Command, commandTypes } from './commands.ts'
import { decodeOperation } from './operations/codec.ts'

/** Decodes a proposed command into an object with named fields. */
export function parseCommand(text: string) {
  const command = JSON.parse(text) as Command
  switch (command[0]) {
    case commandTypes.seen:
      return { type: 'seen' } as const
    case commandTypes.marks:
      return { type: 'marks', marks: command[1] } as const
    case commandTypes.control:
      return { type: 'control', name: command[1], payload: command[3] } as const
    default:
      return { type: 'operation', operation: decodeOperation(command) } as const
  }
}
