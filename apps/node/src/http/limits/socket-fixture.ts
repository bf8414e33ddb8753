import { EventEmitter } from 'node:events'

/** The little of a socket that counting needs; remote addresses other than loopback cannot be had in a test. */
export class FakeSocket extends EventEmitter {
  destroyed = false
  readonly remoteAddress: string
  constructor(remoteAddress: string) {
    super()
    this.remoteAddress = remoteAddress
  }
  destroy(): void {
    this.destroyed = true
    this.emit('close')
  }
}
