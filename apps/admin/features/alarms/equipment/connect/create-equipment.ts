import { heartbeatUrl } from '@holdfast/api/contract/heartbeats'
import type { InputKey, InputsView } from '@holdfast/api/contract/node-config'
import { hookAddress, type ProgramView } from '@holdfast/api/contract/tokens'
import { api } from '../../../../lib/api.ts'
import { refreshNodeConfig } from '../../../../live/nodes/change-setting.ts'
import { endpointOf } from '../../inputs/input-text.ts'
import { splitAddresses } from '../addresses.ts'
import { type Details, slugOf } from './details-form.ts'
import { inputOf, isListening, type Route } from './route.ts'

export interface Created {
  program: ProgramView
  rings: boolean
  /** The reason why the chosen preset or the rule for logs was not saved; null: none. */
  rulesError: unknown
  /** Of a webhook. It contains the token, which is shown only once. */
  url: string | null
  /** Of a webhook with a heartbeat. */
  beatUrl: string | null
  /** The URL has a name of a site certificate. */
  isSiteName: boolean
}

/** The nodes at which the input is closed and the API can open it. */
export const closedInputs = (views: readonly InputsView[], key: InputKey): InputsView[] =>
  views.filter((view) => !isListening(view, key) && inputOf(view, key)?.lockReason === null)

/** Never moves an open port, which other equipment may use. @returns the errors of the nodes that failed */
export async function turnOn(views: readonly InputsView[], key: InputKey, port: number): Promise<unknown[]> {
  const results = await Promise.allSettled(
    closedInputs(views, key).map((view) =>
      api.nodeConfig.set.mutate({
        node: view.node,
        key,
        value: String(port),
        expected: String(inputOf(view, key)?.configuredPort),
      }),
    ),
  )
  await refreshNodeConfig()
  return results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []))
}

async function webhookTarget(site: string): Promise<{ origin: string; isSiteName: boolean }> {
  if (site === '') {
    const { sharedAddress, isSiteName = false } = await api.setup.state.query()
    const origin = sharedAddress
      ? `https://${endpointOf(sharedAddress, Number(location.port || 443))}`
      : location.origin
    return { origin, isSiteName }
  }
  const { addresses, sharedAddress, siteName } = await api.nodeConfig.inputs.query({ node: site })
  const { settings } = await api.nodeConfig.get.query({ node: site })
  const port = Number(settings.find(({ key }) => key === 'port')?.value)
  const host = siteName ?? addresses.find((each) => each !== sharedAddress) ?? site
  return { origin: `https://${endpointOf(host, port)}`, isSiteName: siteName !== undefined }
}

export async function createEquipment({ protocol, site }: Route, details: Details): Promise<Created> {
  const { title, channel, withinMs, preset, isLog } = details
  const rings = details.rings === 'yes'
  const target = protocol === 'webhook' ? await webhookTarget(site) : null
  const { program, token } = await api.tokens.create.mutate({
    name: slugOf(title),
    displayName: title,
    channels: [channel],
    can: ['post'],
    expectEveryMs: details.interval ?? undefined,
    ...(rings && { alarmRule: { ack: { withinMs, from: 'any' }, keepsPriority: true } }),
    ...(target === null && { can: ['post', 'device'], networks: splitAddresses(details.address) }),
  })
  const change = {
    ...(rings && preset !== '' && { presets: [preset] }),
    // Without this setting, a source is a log exactly if it has no alarm rule.
    ...(protocol === 'syslogPort' && isLog === rings && { isLog }),
  }
  let rulesError: unknown = null
  // A failure must not lose the token, which is returned only once.
  if (Object.keys(change).length > 0)
    await api.equipment.setRules.mutate({ source: program.id, ...change }).catch((error) => {
      rulesError = error
    })
  return {
    program,
    rings,
    rulesError,
    url: target && hookAddress(target.origin, channel, token),
    beatUrl: target && program.heartbeat ? heartbeatUrl(target.origin, token) : null,
    isSiteName: target?.isSiteName ?? false,
  }
}
