/** `holdfast equipment`: the rules, presets and latest inputs of equipment and incoming webhooks. */
import { Command } from 'commander'
import { onOrOff } from '../arguments.ts'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { inputsCommand } from './inputs.ts'
import { presetCommand } from './preset.ts'
import { ruleCommand } from './rule.ts'
import { changeSource, readSource, sourceCommand } from './source.ts'

export const equipmentCommand = (): Command =>
  new Command('equipment')
    .addCommand(inputsCommand())
    .addCommand(ruleCommand())
    .addCommand(presetCommand())
    .addCommand(
      sourceCommand('settings', "Show or change a source's settings.")
        .option(
          '--keys-span-topics <on|off>',
          'on: a key names the same fault in every MQTT topic; off: each topic has its own faults',
          onOrOff,
        )
        .action(settings),
    )

async function settings(name: string, flags: RemoteFlags & { keysSpanTopics?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const { keysSpanTopics } = flags
  const view = await (keysSpanTopics === undefined
    ? readSource(remote.api, name)
    : changeSource(remote.api, name, () => ({ keysSpanTopics })))
  if (flags.json) return printJson(view)
  print(
    view.keysSpanTopics
      ? `A key of ${view.source.name} names the same fault in every MQTT topic.`
      : `Each MQTT topic of ${view.source.name} has its own faults, even if their keys are equal.`,
  )
}
