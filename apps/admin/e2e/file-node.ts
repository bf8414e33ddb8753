/**
 * The node that the tests of one spec file share. The next file gets a new one: which files meet in a worker differs from run to
 * run, so anything that they left to each other, such as a ringing alarm, would fail a test only sometimes.
 */
import { asOwner } from './calls.ts'
import { startNode, type TestNode } from './node.ts'

export class FileNode implements AsyncDisposable {
  #current: { file: string; node: TestNode } | undefined

  async of(file: string): Promise<TestNode> {
    if (this.#current?.file !== file) {
      // Ending it first frees its port, under which the warm contexts have cached the UI.
      await this[Symbol.asyncDispose]()
      this.#current = { file, node: await startNode() }
      // The alerts that one test leaves behind must not ring the owner in the next.
      await asOwner(this.#current.node, (call) => call('alerts.setDefault', { isOn: false }))
    }
    return this.#current.node
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ending = this.#current?.node
    this.#current = undefined
    await ending?.[Symbol.asyncDispose]()
  }
}
