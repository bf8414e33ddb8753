import { Command } from 'commander'
import { syncCommands } from './directory-sync.ts'

export function directoryCommand(): Command {
  const command = new Command('directory')
  for (const each of syncCommands()) command.addCommand(each)
  return command
}
