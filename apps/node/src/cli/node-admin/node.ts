import { Command } from 'commander'
import { nodeJobsCommand } from './jobs.ts'
import { nodeLogsCommand, nodeSupportBundleCommand } from './logs.ts'
import { nodeRestartCommand } from './restart.ts'
import { nodeConfirmCommand, nodeSetCommand, nodeSettingsCommand, nodeUnsetCommand } from './settings.ts'
import { nodeStatusCommand } from './status.ts'

export function nodeCommand(): Command {
  return new Command('node')
    .addCommand(nodeStatusCommand())
    .addCommand(nodeJobsCommand())
    .addCommand(nodeSettingsCommand())
    .addCommand(nodeSetCommand())
    .addCommand(nodeUnsetCommand())
    .addCommand(nodeConfirmCommand())
    .addCommand(nodeLogsCommand())
    .addCommand(nodeSupportBundleCommand())
    .addCommand(nodeRestartCommand())
}
