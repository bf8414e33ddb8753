/** `holdfast equipment show`, `set` and `settings`. */

import type { Api } from '@holdfast/api/client/api'
import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { isLogSource } from '@holdfast/api/contract/source-rules'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { type Command, Option } from 'commander'
import { names, onOrOff } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { age, facts, print, printJson } from '../output.ts'
import { ownerText } from '../people/ownership.ts'
import { openRemote, provenCommand, type RemoteFlags } from '../remote.ts'
import { type AlarmRuleFlags, alarmRuleOf, alarmRuleText, withAlarmRuleFlags } from './alarm-rule.ts'
import { expectEveryOption, type HeartbeatFlags, heartbeatText } from './heartbeat.ts'
import { changeSource, readSource, sourceCommand } from './source.ts'
import { channelText, endOf, type InputFlags, lastUse, withInputFlags } from './token.ts'

interface SetFlags extends RemoteFlags, AlarmRuleFlags, HeartbeatFlags, InputFlags {
  from?: string[]
  /** False: the flag removes it. */
  alarmRule: boolean
  heartbeat: boolean
  keysSpanTopics?: boolean
}

const keysSpanTopicsOption = (): Option =>
  new Option(
    '--keys-span-topics <on|off>',
    'on: a key names the same fault in every MQTT topic; off: each topic has its own faults',
  ).argParser(onOrOff)

export const showCommand = (): Command =>
  sourceCommand('show', "Show a source's settings and state.").action(show)

export const setCommand = (): Command =>
  withInputFlags(withAlarmRuleFlags(provenCommand(sourceCommand('set', "Change a source's settings."))))
    .option('--no-log', 'treat syslog of every severity as an alarm')
    .option('--no-alarm-rule', 'remove the alarm rule')
    .addOption(expectEveryOption())
    .option('--no-heartbeat', 'stop monitoring the source')
    .option('--from <networks>', 'replace the allowed addresses of equipment, separated by commas', names)
    .addOption(keysSpanTopicsOption())
    .addHelpText(
      'after',
      '\n--require-ack replaces the whole alarm rule. Settings without a flag stay as they are.',
    )
    .action(set)

export const settingsCommand = (): Command =>
  sourceCommand('settings', 'Show or change whether the keys of a source span MQTT topics.')
    .addOption(keysSpanTopicsOption())
    .action(settings)

async function show(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await printSource(remote.api, name, flags)
}

async function set(name: string, flags: SetFlags): Promise<void> {
  const { from: networks, expectEvery, log: isLog, encoding, keysSpanTopics } = flags
  const rule = alarmRuleOf(flags)
  if (rule && !flags.alarmRule) throw new UsageError('Specify either --require-ack or --no-alarm-rule.')
  if (expectEvery && !flags.heartbeat)
    throw new UsageError('Specify either --expect-every or --no-heartbeat.')
  const changes: ((api: Api) => Promise<unknown>)[] = []
  // The changes that the node is most likely to refuse come first, so that a refusal rarely leaves some of them made.
  if (networks) changes.push((api) => api.tokens.setNetworks.mutate({ program: name, networks }))
  if ((isLog ?? encoding ?? keysSpanTopics) !== undefined)
    changes.push((api) => api.equipment.setRules.mutate({ source: name, isLog, encoding, keysSpanTopics }))
  if (rule || !flags.alarmRule)
    changes.push((api) => api.tokens.setAlarmRule.mutate({ program: name, alarmRule: rule }))
  if (expectEvery || !flags.heartbeat)
    changes.push((api) =>
      api.tokens.setHeartbeat.mutate({ program: name, expectEveryMs: expectEvery ?? null }),
    )
  if (changes.length === 0) throw new UsageError('Specify a setting to change, such as --expect-every 10m.')
  await using remote = await openRemote(flags)
  for (const change of changes) await change(remote.api)
  await printSource(remote.api, name, flags)
}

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

async function printSource(api: Api, name: string, { json }: RemoteFlags): Promise<void> {
  const [{ source, ...rules }, programs] = await Promise.all([readSource(api, name), api.tokens.list.query()])
  const program = programs.find(({ id }) => id === source.id)
  if (program === undefined) throw new CommandError(`There is no source ${name}.`)
  if (json) return printJson({ ...program, ...rules })
  for (const line of describe({ ...program, ...rules })) print(line)
}

function describe(source: ProgramView & Omit<SourceRulesView, 'source'>): string[] {
  const { alarmRule, heartbeat } = source
  const isDevice = source.can.includes('device')
  const pairs: [string, string | number | null][] = [
    ['Name', `${source.displayName} (${source.name})`],
    ['Permissions', source.can.join(', ')],
    ['Channels', source.channels.map(channelText).join(', ') || 'none'],
    ['Allowed addresses', source.networks.join(', ') || 'all'],
    ['Token expires', endOf(source) || 'never'],
    ['Last used', age(lastUse(source))],
    ['Owner', ownerText(source)],
    ['SNMPv3 user', isDevice ? (source.snmpUser?.name ?? 'none') : null],
    ['Rules', source.rules.length],
    ['Presets', source.presets.join(', ') || 'none'],
    ['Examples', source.examples?.length ?? 0],
    ['Log', isDevice ? (isLogSource(source) ? 'yes' : 'no') : null],
    ['Alarm rule', alarmRule ? alarmRuleText(alarmRule) : 'none'],
    ['Heartbeat', heartbeat ? heartbeatText(heartbeat) : 'none'],
    ['Last beat', heartbeat ? age(heartbeat.lastBeatAt) : null],
    ['Encoding', source.encoding ?? 'utf-8'],
    ['Keys span MQTT topics', isDevice ? (source.keysSpanTopics ? 'on' : 'off') : null],
  ]
  return facts(pairs.filter(([, value]) => value !== null))
}
