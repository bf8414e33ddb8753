'use client'
import { type TextNode, textParts } from '@holdfast/api/client/markdown/tree'
import { channelMention, type Mentions } from '@holdfast/api/contract/mentions'
import { createElement, Fragment, type ReactNode } from 'react'
import { usePerson } from '../../../live/people/people.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { ChannelLink, channelReference } from './channel-link.tsx'
import css from './text.module.css'

const external = { target: '_blank', rel: 'noopener noreferrer nofollow' }

/** Passes the parts of a text as arguments, as they have no keys. */
const joined = (parts: ReactNode[]) => createElement(Fragment, null, ...parts)

export function TextNodes({
  nodes,
  mentions,
}: {
  nodes: readonly TextNode[]
  mentions?: Mentions | undefined
}) {
  return joined(nodes.map((node) => rendered(node, { mentions, isLabel: false })))
}

interface Context {
  mentions: Mentions | undefined
  /** Inside a link, where a URL must not become a second link. */
  isLabel: boolean
}

function renderedText(text: string, { mentions, isLabel }: Context): ReactNode {
  if (isLabel) return text
  return joined(textParts(text, mentions).map((part) => renderedPart(part, mentions)))
}

const renderedReference = (text: string, index: number) => (index % 2 ? <ChannelLink text={text} /> : text)

function renderedPart(part: ReturnType<typeof textParts>[number], mentions: Mentions | undefined): ReactNode {
  if (part.kind === 'mention') return <Mention text={part.text} target={part.target} mentions={mentions} />
  if (part.kind === 'text') return joined(part.text.split(channelReference).map(renderedReference))
  return (
    <a href={part.text} dir="ltr" {...external}>
      {part.text}
    </a>
  )
}

function rendered(node: TextNode, context: Context): ReactNode {
  if (typeof node === 'string') return renderedText(node, context)
  if ('text' in node) {
    const code = (
      <code dir="ltr" className={css.code}>
        {node.text}
      </code>
    )
    return node.type === 'code' ? code : <pre className={css.codeBlock}>{code}</pre>
  }
  const inner = node.type === 'link' ? { ...context, isLabel: true } : context
  const children = joined(node.children.map((child) => rendered(child, inner)))
  switch (node.type) {
    case 'paragraph':
      return <p className={css.paragraph}>{children}</p>
    case 'quote':
      return (
        <blockquote className={css.quote} dir="auto">
          {children}
        </blockquote>
      )
    case 'list':
      return createElement(node.isOrdered ? 'ol' : 'ul', { className: css.list, dir: 'auto' }, children)
    case 'item':
      return <li>{children}</li>
    case 'bold':
      return <strong className={css.bold}>{children}</strong>
    case 'italic':
      return <em>{children}</em>
    case 'strike':
      return <s>{children}</s>
    // Both parts are isolated, so that a direction override in the message cannot reverse the host.
    case 'link':
      return (
        <a href={node.href} title={node.href} {...external}>
          <bdi>{children}</bdi>{' '}
          <bdi dir="ltr" className={css.host}>
            ({node.host})
          </bdi>
        </a>
      )
  }
}

/** A message stores a duty role's holders among its mentioned people. */
const reachedByRole = (target: string, person: string, { people, channel }: Mentions = {}): boolean =>
  target.startsWith('dr_') && (channel === true || people?.includes(person) === true)

function Mention({
  text,
  target,
  mentions,
}: {
  text: string
  target: string
  mentions: Mentions | undefined
}) {
  const isMine = useLive(
    ({ me }) =>
      target === channelMention ||
      target === me?.id ||
      (me?.groups?.includes(target) ?? false) ||
      reachedByRole(target, me?.id ?? '', mentions),
  )
  const title = usePerson(target.startsWith('p_') ? target : undefined)?.displayName
  return createElement(isMine ? 'mark' : 'span', { className: css.mention, dir: 'auto', title }, text)
}
