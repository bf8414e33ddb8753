/** The path of an alarm from the equipment to a node: protocol, site, addresses and port. */
import { type InputKey, type InputsView, inputKinds } from '@holdfast/api/contract/node-config'
import type { InputProtocol } from '@holdfast/api/contract/source-rules'

export type Protocol = InputKey | 'webhook'

export const inputProtocols: Record<Protocol, InputProtocol> = {
  syslogPort: 'syslog',
  snmpPort: 'snmp',
  smtpPort: 'smtp',
  mqttPort: 'mqtt',
  webhook: 'webhook',
}

export interface Route {
  protocol: Protocol
  /** An edge node's name; empty: the core. */
  site: string
}

export const inputOf = ({ inputs }: InputsView, key: InputKey) => inputs?.find((input) => input.key === key)
export const isListening = (view: InputsView, key: InputKey): boolean =>
  inputOf(view, key)?.state === 'listening'

/** A port that is already open wins, because a shared address needs the same port on every node. */
export function suggestedPort(views: readonly InputsView[], key: InputKey): number {
  const open = views.find((view) => isListening(view, key))
  const { standardPort, unprivilegedPort } = inputKinds[key]
  const isAppliance = views.every(({ platform }) => platform === 'appliance')
  return (open && inputOf(open, key)?.port) ?? (isAppliance ? standardPort : unprivilegedPort)
}

export interface Destination {
  /** Null: the cluster's shared address. */
  node: string | null
  /** Empty for a container, whose own addresses are unreachable. */
  addresses: string[]
  port: number
}

/** The shared address is offered only if it works whichever of these nodes holds it. */
export function destinationsOf(views: readonly InputsView[], key: InputKey, site: string): Destination[] {
  const own = views
    .filter((view) => isListening(view, key))
    .map((view) => ({
      node: view.node,
      addresses:
        view.platform === 'container' ? [] : view.addresses.filter((each) => each !== view.sharedAddress),
      port: inputOf(view, key)?.port ?? 0,
    }))
  const shared = site === '' ? views[0]?.sharedAddress : undefined
  const port = suggestedPort(views, key)
  const isUniform = own.length === views.length && own.every((each) => each.port === port)
  return shared !== undefined && isUniform ? [{ node: null, addresses: [shared], port }] : own
}
