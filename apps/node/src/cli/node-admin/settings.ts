import { type NodeSetting, settingText } from '@holdfast/api/contract/node-config'
import type { Command } from 'commander'
import { note, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

interface NodeFlags extends RemoteFlags {
  node?: string
}

const onNode = (name: string): Command =>
  remoteCommand(name).option('--node <name>', 'the node (default: the one that you are signed in to)')

export function nodeSettingsCommand(): Command {
  return onNode('settings').description("List a node's settings with their values and sources.").action(list)
}

export function nodeSetCommand(): Command {
  return onNode('set')
    .description('Change a node setting. Input ports and logLevel apply immediately, others after a restart.')
    .argument('<key>', 'name of the setting, such as syslogPort')
    .argument('<value>', 'new value; separate list items with commas')
    .action((key: string, value: string, flags: NodeFlags) => change(key, value, flags))
}

export function nodeUnsetCommand(): Command {
  return onNode('unset')
    .description('Reset a node setting to its default.')
    .argument('<key>', 'name of the setting')
    .action((key: string, flags: NodeFlags) => change(key, null, flags))
}

export function nodeConfirmCommand(): Command {
  return onNode('confirm')
    .description('Keep the settings on trial. `holdfast node restart` does this by itself.')
    .action(confirm)
}

async function confirm(flags: NodeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { node, trial } = await remote.api.nodeConfig.get.query({ node: flags.node })
  if (trial) await remote.api.nodeConfig.confirm.mutate({ node })
  const confirmed = trial?.keys ?? []
  if (flags.json) printJson({ node, confirmed })
  else print(trial ? `Confirmed: ${confirmed.join(', ')}.` : `${node} has no settings on trial.`)
}

function stateOf({ restartPending, configured, locked }: NodeSetting): string | null {
  if (restartPending) return `after restart: ${settingText(configured) || 'not set'}`
  return locked ? 'locked' : null
}

async function list(flags: NodeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { settings, fileError, trial } = await remote.api.nodeConfig.get.query({ node: flags.node })
  if (fileError !== null) note(fileError)
  if (trial?.remainingMs != null)
    note(`On trial: ${trial.keys.join(', ')}. To keep these settings, run: holdfast node confirm`)
  printRows(settings, {
    json: flags.json,
    empty: 'No settings.',
    columns: [
      { title: 'KEY', value: ({ key }) => key },
      { title: 'SOURCE', value: ({ source }) => source },
      { title: 'STATE', value: stateOf },
      { title: 'VALUE', value: ({ value }) => settingText(value) },
    ],
  })
}

async function change(key: string, value: string | null, flags: NodeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const setting = await remote.api.nodeConfig.set.mutate({ node: flags.node, key, value })
  if (flags.json) return printJson(setting)
  const text = settingText(setting.configured) || 'not set'
  const restart = `holdfast node restart${flags.node === undefined ? '' : ` --node ${flags.node}`}`
  print(
    setting.restartPending ? `${key} will be ${text} after a restart: ${restart}` : `${key} is now ${text}.`,
  )
}
