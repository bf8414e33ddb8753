'use client'
import { useRef, useState } from 'react'
import { once } from '../../lib/once.ts'
import { usePicture } from '../../lib/storage/use-picture.ts'
import css from './author.module.css'
import { pictureUrl, useProfile } from './people.ts'

export interface Author {
  id: string
  name: string
  displayName: string
}

const hues = 8

// Firefox 115 has no segmenter.
const graphemes = once(() => ('Segmenter' in Intl ? new Intl.Segmenter() : null))

function firstLetter(word = '?'): string {
  if (/^[ -ɏ](?:[ -ɏ]|$)/.test(word)) return word.charAt(0)
  return graphemes()?.segment(word).containing(0)?.segment ?? [...word][0] ?? '?'
}

/** First letters of up to two words; by grapheme, so that an emoji or a combined letter stays whole. */
function initials(displayName: string): string {
  const words = displayName.split(/\s+/u).filter((word) => word !== '')
  const chosen = words.length > 1 ? [words[0], words.at(-1)] : [words[0]]
  return chosen
    .map((word) => firstLetter(word))
    .join('')
    .toLocaleUpperCase()
}

function hue(id: string): number {
  let sum = 0
  for (const character of id) sum = (sum * 31 + (character.codePointAt(0) ?? 0)) % 9973
  return sum % hues
}

interface DiscProps {
  author: Author
  small?: boolean
  large?: boolean
}

/** An image, or initials in a colour that stays the same for the same person. Decoration: the name stands beside it. */
export function Disc({ author, url, small = false, large = false }: DiscProps & { url: string | null }) {
  const [failedUrl, setFailedUrl] = useState<string | null>(null)
  const disc = useRef<HTMLSpanElement>(null)
  const src = usePicture(url ?? '', disc)
  const size = small ? css.discSmall : large ? css.discLarge : ''
  const hasPicture = src && src !== failedUrl
  return (
    <span
      ref={disc}
      aria-hidden="true"
      className={`${css.disc} ${css[`hue${hue(author.id)}`]} ${size}`}
      data-initials={hasPicture ? undefined : initials(author.displayName)}
    >
      {hasPicture && <img src={src} alt="" onError={() => setFailedUrl(src)} />}
    </span>
  )
}

/** The first letters of a channel's name, in a colour that stays the same for the channel. */
export const ChannelDisc = ({ id, name }: { id: string; name: string }) => (
  <span
    aria-hidden="true"
    className={`${css.disc} ${css.discChannel} ${css[`hue${hue(id)}`]}`}
    data-initials={initials(name.replace(/[-_.]+/g, ' '))}
  />
)

/** A person's profile picture, or their initials. */
export function AuthorDisc(props: DiscProps) {
  const digest = useProfile(props.author.id)?.picture
  return <Disc {...props} url={digest ? pictureUrl(digest) : null} />
}
