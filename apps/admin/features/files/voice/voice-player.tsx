'use client'
import { t } from '@lingui/core/macro'
import { PauseIcon } from '@patternfly/react-icons/dist/esm/icons/pause-icon'
import { PlayIcon } from '@patternfly/react-icons/dist/esm/icons/play-icon'
import { useRef, useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { useNodeUrl } from '../../../lib/failover/use-node-url.ts'
import css from './voice.module.css'
import { minutesAndSeconds } from './voice-note.ts'

interface VoicePlayerProps {
  src: string
  seconds: number
  tabIndex: number
}

/** Downloads nothing until it is played, except after a failover, and pauses any other note. */
export function VoicePlayer({ src, seconds, tabIndex }: VoicePlayerProps) {
  const url = useNodeUrl(src)
  const audio = useRef<HTMLAudioElement>(null)
  const [isPlaying, setIsPlaying] = useState(false)
  const [hasFailed, setHasFailed] = useState(false)
  const [position, setPosition] = useState(0)
  const toggle = () => {
    const own = audio.current
    if (own === null || isPlaying) return own?.pause()
    for (const other of document.querySelectorAll('audio')) other.pause()
    if (hasFailed) own.load()
    setHasFailed(false)
    // The element reports a failure through its `error` event.
    own.play().catch(() => {})
  }
  const seek = (to: number) => {
    setPosition(to)
    if (audio.current) audio.current.currentTime = to
  }
  return (
    <div className={css.note}>
      <div className={css.player} dir="ltr">
        {/* biome-ignore lint/a11y/useMediaCaption: a user's recording has no transcript */}
        <audio
          ref={audio}
          src={url}
          preload="none"
          onPlay={() => setIsPlaying(true)}
          onPause={() => setIsPlaying(false)}
          onTimeUpdate={({ currentTarget }) =>
            setPosition(currentTarget.ended ? 0 : currentTarget.currentTime)
          }
          onError={() => {
            setHasFailed(true)
            setIsPlaying(false)
          }}
        />
        <IconButton
          label={isPlaying ? t`Pause voice note` : t`Play voice note`}
          icon={isPlaying ? <PauseIcon /> : <PlayIcon />}
          tabIndex={tabIndex}
          onClick={toggle}
        />
        <input
          type="range"
          max={seconds}
          value={Math.round(position)}
          tabIndex={tabIndex}
          aria-label={t`Playback position`}
          aria-valuetext={minutesAndSeconds(position)}
          onChange={({ target }) => seek(target.valueAsNumber)}
        />
        <span>{minutesAndSeconds(isPlaying || position > 0 ? position : seconds)}</span>
      </div>
      {hasFailed && (
        <small role="alert">
          {t`The voice note cannot be played now.`}{' '}
          <a href={src} download tabIndex={tabIndex}>
            {t`Download`}
          </a>
        </small>
      )}
    </div>
  )
}
