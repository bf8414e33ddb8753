/** `holdfast equipment add`. */
import { nameSchema } from '@holdfast/api/contract/names'
import type { Command } from 'commander'
import { matching, names } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { print, printJson } from '../output.ts'
import { openRemote } from '../remote.ts'
import { alarmRuleText } from './alarm-rule.ts'
import { heartbeatOutput } from './heartbeat.ts'
import { type CreateFlags, channelsOf, channelText, creating, settingsOf } from './token.ts'
import { createWebhook } from './webhook.ts'

export const addCommand = (): Command =>
  creating(
    'add',
    'Add a source that sends syslog, SNMP, mail or MQTT from the addresses in --from, or a webhook.',
  )
    .argument('<name>', 'login name of the source', matching(nameSchema))
    .requiredOption('--channels <names>', 'channels that receive its alarms, separated by commas', names)
    .option('--webhook', 'it sends HTTP requests; prints the secret URL for the first channel')
    .action(add)

async function add(name: string, flags: CreateFlags & { channels: string[]; webhook?: true }): Promise<void> {
  if (flags.webhook) return await createWebhook(flags.channels, { ...flags, name })
  if (flags.from === undefined)
    throw new UsageError("Specify the source's address with --from, or use --webhook.")
  const settings = { name, channels: channelsOf(flags.channels), ...settingsOf(flags) }
  await using remote = await openRemote(flags)
  const made = await remote.api.tokens.create.mutate({ ...settings, can: ['post', 'device'] })
  if (flags.json) return printJson({ ...made, ...(await heartbeatOutput(remote, made)).fields })
  // Its address identifies it, so the token is not shown.
  const { networks, channels, alarmRule } = made.program
  print(`Input from ${networks.join(', ')} is posted to ${channels.map(channelText).join(', ')} as ${name}.`)
  print(
    alarmRule
      ? `It asks for acknowledgement within ${alarmRuleText(alarmRule)}.`
      : `It does not ring yet. Add a rule or a preset, or run: holdfast equipment set ${name} --require-ack 10m`,
  )
}
