/** The frames through which the page reaches nodes that its own content security policy lacks (`policy-frame.ts`). */
export type Realm = Pick<typeof globalThis, 'fetch' | 'WebSocket' | 'XMLHttpRequest'>

/** By host and port, which a node's `https:` and `wss:` URLs share. */
export const frames = new Map<string, Realm>()

export const realmFor = (url: string): Realm => frames.get(new URL(url).host) ?? globalThis
