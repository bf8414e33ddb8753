/** The API for any node's settings, inputs and metrics token. See DESIGN.md. */

import { isIP } from 'node:net'
import { proofNeeded } from '@holdfast/api/contract/access'
import type { Caller } from '@holdfast/api/contract/calls'
import {
  type InputsView,
  inputKeys,
  inputKinds,
  inputsViewSchema,
  type NodeConfigApi,
  type NodeConfigView,
  nodeConfigViewSchema,
  type Platform,
  settingChange,
  settingText,
  settingTextSchema,
} from '@holdfast/api/contract/node-config'
import { nodeSettingRefusal } from '@holdfast/api/contract/permissions/accounts'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { textOf, withTexts } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import type { Config } from '../../../config/config.ts'
import { readEnvironment } from '../../../config/env.ts'
import type { SettingsFile } from '../../../config/settings-file.ts'
import { nodeCall, noInput, noResult } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Incidents } from '../../../data/incidents.ts'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Part, Parts } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { appliancePaths } from '../../../machine/paths.ts'
import { UpdateJournal } from '../../../machine/update/update-state.ts'
import { lanAddresses } from '../../../platform/addresses.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { randomToken } from '../../../platform/random.ts'
import { callerActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { sharedAddressOf } from '../../../state/shared-address.ts'
import type { Intake } from '../../alarms/intake/intake.ts'
import { isUnanswered } from '../../cluster/nodes/call-protocol.ts'
import { appliedChangeSchema, LocalSettings } from './local-settings.ts'
import {
  hashOfToken,
  readMetricsToken,
  replaceMetricsToken,
  type StoredToken,
  storedTokenSchema,
} from './metrics-token.ts'
import { noTrial, SettingsTrial } from './settings-trial.ts'

export interface NodeConfigOptions {
  config: Config
  /** Set on an edge node or gateway, which only answers the core's calls. */
  remoteCore: object | null
  settingsFile: SettingsFile
  platform: Platform
  folder: Pick<DataFolder, 'identity' | 'membership'>
  directory: Directory
  values: NodeValues
  proposer: Proposer
  nodeCalls: NodeCalls
  parts: Pick<Parts, 'status'>
  clock: Pick<Clock, 'now'>
  logger: Logger
  incidents: Pick<Incidents, 'report' | 'clear'>
  restart: (reason: string) => void
  siteCertificate?: { current: { names: string[] } | null }
}

const valueSchema = z.union([settingTextSchema, z.number(), z.array(z.string().max(253)).max(32), z.null()])

/** A node of the previous release requires `client`, which is no longer read. */
const clientChange = settingChange.extend({ client: z.string().max(64).nullable() })
const storedToken = storedTokenSchema.nullable()
const getCall = nodeCall('config.get', noInput, nodeConfigViewSchema)
const inputsCall = nodeCall('config.inputs', noInput, inputsViewSchema)
const setCall = nodeCall('config.set', clientChange, appliedChangeSchema)
const confirmCall = nodeCall('config.confirm', noInput, noResult)
const revertCall = nodeCall('config.revert', noInput, noResult)
const metricsTokenCall = nodeCall(
  'config.metrics-token',
  z.object({ token: storedToken }),
  z.object({ previous: storedToken }),
)

type Inputs = Pick<Intake, 'ports' | 'activity'>

export interface NodeConfigPart extends Part {
  /** The settings that this node uses now. */
  effective(): Config
}

/** @param intake null on a gateway */
export function nodeConfigPart(options: NodeConfigOptions, intake: Inputs | null): NodeConfigPart {
  const operations = defineOperations(options, intake)
  return {
    name: 'node-config',
    start: () => operations.trial.start(),
    stop: async () => operations.trial.stop(),
    effective: operations.effective,
    api: options.remoteCore !== null ? {} : { nodeConfig: nodeConfigApi(options, operations) },
  }
}

/** The target node's side. */
function defineOperations(options: NodeConfigOptions, intake: Inputs | null) {
  const { config, platform, folder, directory, values, nodeCalls, parts } = options
  const trial = new SettingsTrial(options)
  const settings = new LocalSettings({
    ...options,
    trial,
    updates: new UpdateJournal(appliancePaths(readEnvironment().machineRoot).update),
    inputs: intake?.ports ?? null,
    size: () => ({
      connections: parts.status().connections,
      people: [...directory.people.values()].filter(({ status }) => status === 'active').length,
    }),
    facts: () => ({
      platform,
      isMember: folder.membership.read() !== null,
      hasInputs: intake !== null,
      hasFileCache: options.remoteCore !== null && intake !== null,
      hasEdges: options.remoteCore === null && directory.edges.size > 0,
    }),
  })
  const get = async (): Promise<NodeConfigView> => ({
    node: folder.identity.nodeName,
    ...(await settings.list()),
    metricsTokenCreatedAt: readMetricsToken(values)?.createdAt ?? null,
    trial: await trial.view(),
  })
  const inputs = async (): Promise<InputsView> => {
    const rows = (await settings.list()).settings
    const sharedAddress = sharedAddressOf(directory)?.address
    const siteName = options.siteCertificate?.current?.names[0]
    return {
      node: folder.identity.nodeName,
      platform,
      addresses: [...(sharedAddress ? [sharedAddress] : []), ...listeningAddresses(config.host)],
      ...(sharedAddress && { sharedAddress }),
      ...(siteName && { siteName }),
      inputs:
        intake &&
        inputKeys.map((key) => {
          const row = rows.find((each) => each.key === key)
          const port = intake.ports.stateOf(key)
          return {
            key,
            ...port,
            ...intake.activity.of(inputKinds[key].protocol),
            configuredPort: Number(row?.configured ?? 0),
            ...withTexts({
              error: textOf(port, 'error'),
              lockReason: row ? textOf(row, 'lockReason') : null,
            }),
          }
        }),
    }
  }
  return {
    trial,
    effective: () => settings.effective(),
    get: nodeCalls.handle(getCall, get),
    inputs: nodeCalls.handle(inputsCall, inputs),
    set: nodeCalls.handle(setCall, (change) => settings.set(change)),
    confirm: nodeCalls.handle(confirmCall, () => trial.confirm()),
    revert: nodeCalls.handle(revertCall, () => trial.revert()),
    setToken: nodeCalls.handle(metricsTokenCall, (input) => ({
      previous: replaceMetricsToken(values, input.token),
    })),
  }
}

function listeningAddresses(host: string): string[] {
  if (host !== '::' && host !== '0.0.0.0') return [host]
  const addresses = lanAddresses().filter((address) => host === '::' || isIP(address) === 4)
  return addresses.length > 0 ? addresses : ['127.0.0.1']
}

/** The receiving node's side. */
export function nodeConfigApi(
  { proposer, nodeCalls, clock, logger }: NodeConfigOptions,
  operations: ReturnType<typeof defineOperations>,
): NodeConfigApi {
  /** A change that cannot be audited, for example without a quorum, is reverted. */
  const audit = async (
    node: string,
    caller: Caller,
    settings: Record<string, unknown>,
    revert: () => Promise<unknown>,
  ) => {
    try {
      await proposer.propose('settings.node', callerActor(caller), { node, settings })
    } catch (error) {
      await revert().catch((err) =>
        logger.error({ err, node, settings }, 'an unaudited change could not be reverted'),
      )
      throw error
    }
  }
  /** Without a reply, the target may have made the change. */
  const auditUnanswered =
    (node: string, caller: Caller, key: string, requested: string | null) => async (error: unknown) => {
      const settings = { [key]: { requested, confirmed: false } }
      if (isUnanswered(error))
        await proposer
          .propose('settings.node', callerActor(caller), { node, settings })
          .catch((err) => logger.error({ err, node, key }, 'an unconfirmed change could not be audited'))
      throw error
    }
  const setToken = async (node: string | undefined, token: StoredToken | null, caller: Caller) => {
    const { id } = nodeCalls.find(node)
    const metricsToken = token === null ? 'revoked' : 'created'
    const { previous } = await operations
      .setToken(id, { token })
      .catch(auditUnanswered(id, caller, 'metricsToken', metricsToken))
    if (token === null && previous === null) return
    await audit(id, caller, { metricsToken }, () => operations.setToken(id, { token: previous }))
  }
  /** The audit event comes first, so that settings which cost the cluster its quorum cannot be confirmed. */
  const endTrial = async (decision: 'confirm' | 'revert', node: string | undefined, caller: Caller) => {
    const { id } = nodeCalls.find(node)
    const { trial } = await operations.get(id, {})
    if (trial?.remainingMs == null) throw noTrial()
    const settings = { trial: decision === 'confirm' ? 'confirmed' : 'reverted', keys: trial.keys }
    await proposer.propose('settings.node', callerActor(caller), { node: id, settings })
    await operations[decision](id, {})
  }
  return {
    confirm: ({ node }, caller) => endTrial('confirm', node, caller),
    revert: ({ node }, caller) => endTrial('revert', node, caller),
    get: ({ node }) => operations.get(node, {}),
    inputs: ({ node }) => operations.inputs(node, {}),
    set: async ({ node, ...change }, caller) => {
      demand(nodeSettingRefusal(caller, change.key))
      if (change.key === 'trustedProxies' && !caller.isProven) throw proofNeeded()
      const { id } = nodeCalls.find(node)
      const { setting, before } = await operations
        .set(id, { ...change, client: null })
        .catch(auditUnanswered(id, caller, change.key, change.value))
      const revert = () =>
        operations.set(id, {
          key: change.key,
          value: before.source === 'file' ? settingText(before.configured) : null,
          expected: settingText(setting.configured),
          client: null,
        })
      // An edge node's reply is not trusted to name the setting, or to bound the audit event.
      const [from, to] = [before, setting].map(({ configured }) =>
        valueSchema.catch('(invalid)').parse(configured),
      )
      await audit(id, caller, { [change.key]: { before: from, after: to } }, revert)
      return setting
    },
    createMetricsToken: async ({ node }, caller) => {
      const token = randomToken()
      await setToken(node, { hash: hashOfToken(token), createdAt: clock.now() }, caller)
      return { token }
    },
    revokeMetricsToken: ({ node }, caller) => setToken(node, null, caller),
  }
}
