import { Command } from 'commander'
import { nodeSetCommand, nodeSettingsCommand, nodeUnsetCommand } from './settings.ts'

export function nodeCommand(): Command {
  return new Command('node')
    .addCommand(nodeSettingsCommand())
    .addCommand(nodeSetCommand())
    .addCommand(nodeUnsetCommand())
}
