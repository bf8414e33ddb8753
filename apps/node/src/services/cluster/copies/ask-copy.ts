import { request } from 'node:https'
import type { CopyFacts, CopyFactsInput } from '@holdfast/api/contract/copies'
import * as z from 'zod'

const timeoutMs = 3000
const answerBytes = 4096

const answerSchema = z.object({
  result: z.object({
    data: z.object({
      nodeId: z.string(),
      replaces: z.boolean().default(false),
      isAsker: z.boolean(),
      claim: z.int().min(0),
      held: z.boolean(),
      upMs: z.number().min(0),
      lot: z.string(),
      proofs: z.array(z.string()).default([]),
    }),
  }),
})

/**
 * Asks the node that answers there, over a TLS connection of its own. The certificate has to come from this CA and be good for
 * a server, which those of devices are not and those of edge nodes are. The name does not matter, for a copy has new addresses.
 * Null: nobody answers, or somebody else does.
 */
export function askCopy(
  where: { address: string; port: number; ca: string },
  input: CopyFactsInput,
): Promise<CopyFacts | null> {
  return new Promise((resolve) => {
    const asked = request(
      {
        host: where.address,
        port: where.port,
        path: `/trpc/copies.facts?input=${encodeURIComponent(JSON.stringify(input))}`,
        ca: where.ca,
        checkServerIdentity: () => undefined,
        agent: false,
        timeout: timeoutMs,
      },
      (answer) => {
        const chunks: Buffer[] = []
        let bytes = 0
        answer.on('data', (chunk: Buffer) => {
          bytes += chunk.length
          if (bytes > answerBytes) asked.destroy()
          else chunks.push(chunk)
        })
        answer.on('end', () => resolve(read(Buffer.concat(chunks).toString())))
      },
    )
    asked.on('timeout', () => asked.destroy())
    asked.on('error', () => resolve(null))
    asked.on('close', () => resolve(null))
    asked.end()
  })
}

function read(text: string): CopyFacts | null {
  try {
    return answerSchema.parse(JSON.parse(text)).result.data
  } catch {
    return null
  }
}
