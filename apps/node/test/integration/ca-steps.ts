import { connect } from 'node:tls'
import type { TestNode } from '../harness.ts'

/** Whether a system that trusts `ca` alone opens the node by this name; without one by its address. */
export function opens(node: Pick<TestNode, 'port'>, ca: string, name?: string): Promise<boolean> {
  return new Promise((resolve) => {
    const by = name === undefined ? {} : { servername: name }
    const socket = connect({ host: '127.0.0.1', port: node.port, ca, ...by }, () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('error', () => resolve(false))
  })
}
